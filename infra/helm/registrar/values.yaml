image:
  # Required. No image is published; docs/operate/container.md says how to build one.
  repository: ""
  # The default is the chart's appVersion.
  tag: ""
  pullSecrets: []

# More than one server needs table.name.
replicas: 1

# The data of a single server. `helm uninstall` keeps the claim.
volume:
  size: 1Gi
  storageClass: ""
  existingClaim: ""

# With a name, the data are in this DynamoDB table and there is no volume. `registrar table create` makes it.
table:
  name: ""
  region: ""
  # The IAM role of the service account (IRSA). EKS Pod Identity needs none here.
  roleArn: ""

# Confirms that you have copied the data to another table or volume: table/REGION/NAME or volume/CLAIM. Without it, the chart refuses to
# switch, because an empty registry assigns ids again. docs/operate/kubernetes.md has the steps.
dataMovedTo: ""

auth:
  # keys requires credentials of any kind. The others are report-only and anonymous.
  access: keys
  # A secret whose key `htpasswd` has users with bcrypt hashes.
  usersSecret: ""
  # Issuers of JWTs, as in REGISTRAR_ISSUERS.
  issuers: []
  # Roles by principal or group, such as {"user:admin": [administrator]}.
  grants: {}

tls:
  # A secret of the type kubernetes.io/tls. The server notices when it is renewed.
  secret: ""

compatibility:
  default: BACKWARD
  # Levels by subject, which a job sets after each install and upgrade. A subject that you remove here keeps its level.
  subjects: {}
  # A secret with an operator's credentials for that job, under the key `api-key`, or `basic-auth` for USER:PASSWORD.
  credentialsSecret: ""
  # A secret of the type kubernetes.io/tls with the job's client certificate, if the server asks for one.
  certificateSecret: ""
  # The job calls the service by its name. With TLS, the certificate must be for that name or for this one.
  host: ""
  # Whether the job trusts `ca.crt` of tls.secret in place of the public CAs.
  privateCa: false

# The formats that new schemas may have.
formats: [AVRO, JSON, PROTOBUF]

metrics:
  # Opens the port 9090, which needs no credentials.
  enabled: false
  serviceMonitor:
    # Needs the Prometheus Operator.
    enabled: false
    interval: 30s
    labels: {}

# Applies if there are several servers.
disruptionBudget:
  enabled: true
  maxUnavailable: 1

# A stopping pod serves this much longer, until no proxy sends it new connections. It has no effect before Kubernetes 1.30.
shutdownDelaySeconds: 5

# If the settings require client certificates, the probes check only that the port is open.
probes:
  # An upgrade of a large data folder happens before the server listens.
  startupSeconds: 300
  timeoutSeconds: 5

service:
  type: ClusterIP
  port: 8081
  annotations: {}

# Put the addresses of its controller into the setting REGISTRAR_FORWARDERS. It must not decode %2F, as rules that rewrite paths do.
ingress:
  enabled: false
  className: ""
  host: ""
  # A secret of the type kubernetes.io/tls for that host.
  tlsSecret: ""
  # With tls.secret, tell the controller here that the service speaks HTTPS.
  annotations: {}

# Further settings of docs/reference/settings.md, by their variables. They override those that the chart derives.
settings: {}

# Further secrets for settings that name a file. Each is mounted at /etc/registrar/secrets/NAME.
secrets: []

resources:
  requests: { cpu: 100m, memory: 128Mi }
  limits: { memory: 512Mi }
podLabels: {}
podAnnotations: {}
nodeSelector: {}
tolerations: []
affinity: {}
