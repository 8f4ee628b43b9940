# Rules for Prometheus. docs/operate/run-books.md has a run book under the name of each.
groups:
  - name: registrar
    rules:
      - alert: DownAlarm
        expr: absent(up{job="registrar"} == 1)
        for: 2m
        labels: { service: registrar }
        annotations: { summary: No server of the job registrar responds }
      - alert: ServerErrorAlarm
        expr: >-
          sum by (job) (rate(registrar_requests_total{status=~"5.."}[5m]))
          / sum by (job) (rate(registrar_requests_total[5m])) >= 0.01
        for: 2m
        labels: { service: registrar }
        annotations: { summary: At least 1 % of the responses are 5xx }
      - alert: LatencyAlarm
        expr: histogram_quantile(0.99, sum by (job, le) (rate(registrar_request_duration_seconds_bucket[5m]))) >= 3
        for: 2m
        labels: { service: registrar }
        annotations: { summary: At least 1 % of the responses take 3 seconds or more }
      - alert: TableOutageAlarm
        expr: sum by (job) (rate(registrar_table_unavailable_total[5m])) > 0
        for: 2m
        labels: { service: registrar }
        annotations: { summary: The table has an outage and only cached reads are answered }
      - alert: DeadlineAlarm
        expr: sum by (job) (rate(registrar_deadlines_total[5m])) > 0
        for: 2m
        labels: { service: registrar }
        annotations: { summary: Requests run out of time }
      - alert: ConflictAlarm
        expr: sum by (job) (rate(registrar_conflicts_total[5m])) >= 10
        for: 2m
        labels: { service: registrar }
        annotations: { summary: Writers overtake each other 10 times a second }
      - alert: RetryAlarm
        expr: sum by (job) (rate(registrar_retries_total[5m])) >= 10
        for: 2m
        labels: { service: registrar }
        annotations: { summary: Table requests are retried 10 times a second }
