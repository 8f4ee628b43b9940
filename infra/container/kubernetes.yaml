# One server that requires authentication, with its data in a volume. docs/operate/kubernetes.md has the secret that it needs.
apiVersion: v1
kind: Service
metadata: { name: registrar }
spec:
  selector: { app.kubernetes.io/name: registrar }
  ports: [{ name: http, port: 8081, targetPort: http }]
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: registrar }
spec:
  accessModes: [ReadWriteOnce]
  resources: { requests: { storage: 1Gi } }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: registrar }
spec:
  # One process at a time may use a data folder. With REGISTRAR_TABLE any number may run.
  replicas: 1
  strategy: { type: Recreate }
  selector:
    matchLabels: { app.kubernetes.io/name: registrar }
  template:
    metadata:
      labels: { app.kubernetes.io/name: registrar }
    spec:
      automountServiceAccountToken: false
      # Their variables would begin with REGISTRAR_.
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        # By default each mount makes every file writable by the group, also the signing key of the web UI.
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: registrar
          image: registry.example.com/registrar:VERSION
          ports: [{ name: http, containerPort: 8081 }]
          env:
            - { name: REGISTRAR_ACCESS, value: keys }
            - { name: REGISTRAR_HTPASSWD_FILE, value: /etc/registrar/htpasswd }
            - { name: REGISTRAR_GRANTS, value: '{"user:admin": ["administrator"]}' }
          # Unlike httpGet, these also pass if you add TLS with a client CA.
          startupProbe: { tcpSocket: { port: http }, periodSeconds: 2, failureThreshold: 150 }
          livenessProbe: { tcpSocket: { port: http }, timeoutSeconds: 5 }
          readinessProbe: { exec: { command: [/usr/bin/registrar, serve, --probe] }, timeoutSeconds: 5 }
          # Proxies send a stopping pod new connections for a moment. Before Kubernetes 1.30, remove this line.
          lifecycle: { preStop: { sleep: { seconds: 5 } } }
          resources:
            requests: { cpu: 100m, memory: 128Mi }
            limits: { memory: 512Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /var/lib/registrar }
            - { name: users, mountPath: /etc/registrar, readOnly: true }
      volumes:
        - { name: data, persistentVolumeClaim: { claimName: registrar } }
        # 288 is the mode 0440. `serve` refuses a secret that other users may read.
        - { name: users, secret: { secretName: registrar-users, defaultMode: 288 } }
