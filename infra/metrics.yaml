AWSTemplateFormatVersion: "2010-09-09"
Description: A dashboard and alarms for a registrar whose parameter Metrics is basic or detailed. See docs/operate/monitoring.md.

Parameters:
  TableName: { Type: String, Description: "The output TableName of the registry's stack." }
  AlarmTopicArn: { Type: String, Default: "", Description: "SNS topic for the alarms. If empty, there are no alarms." }

Conditions:
  HasAlarms: !Not [!Equals [!Ref AlarmTopicArn, ""]]

Resources:
  Dashboard:
    Type: AWS::CloudWatch::Dashboard
    Properties:
      DashboardName: !Sub "${AWS::StackName}-${AWS::Region}"
      DashboardBody: !Sub |
        {"widgets": [
          {"type": "metric", "width": 12, "height": 6, "properties": {
            "title": "Requests by status", "region": "${AWS::Region}", "stat": "Sum", "period": 60, "metrics": [
              ["registrar", "registrar_requests_total", "table", "${TableName}", "status", "200"],
              ["registrar", "registrar_requests_total", "table", "${TableName}", "status", "401"],
              ["registrar", "registrar_requests_total", "table", "${TableName}", "status", "403"],
              ["registrar", "registrar_requests_total", "table", "${TableName}", "status", "404"],
              ["registrar", "registrar_requests_total", "table", "${TableName}", "status", "409"],
              ["registrar", "registrar_requests_total", "table", "${TableName}", "status", "422"],
              ["registrar", "registrar_requests_total", "table", "${TableName}", "status", "500"]]}},
          {"type": "metric", "width": 12, "height": 6, "properties": {
            "title": "Seconds for a request", "region": "${AWS::Region}", "stat": "p50", "period": 60, "metrics": [
              ["registrar", "registrar_request_duration_seconds", "table", "${TableName}"],
              ["registrar", "registrar_request_duration_seconds", "table", "${TableName}", {"stat": "p99"}]]}},
          {"type": "metric", "width": 12, "height": 6, "properties": {
            "title": "Registrations and verdicts", "region": "${AWS::Region}", "stat": "Sum", "period": 60, "metrics": [
              ["registrar", "registrar_registrations_total", "table", "${TableName}"],
              ["registrar", "registrar_verdicts_total", "table", "${TableName}", "verdict", "compatible"],
              ["registrar", "registrar_verdicts_total", "table", "${TableName}", "verdict", "incompatible"]]}},
          {"type": "metric", "width": 12, "height": 6, "properties": {
            "title": "Bytes of new schemas", "region": "${AWS::Region}", "stat": "Maximum", "period": 60, "metrics": [
              ["registrar", "registrar_schema_size_bytes", "table", "${TableName}"]]}},
          {"type": "metric", "width": 12, "height": 6, "properties": {
            "title": "Calls and units of the table", "region": "${AWS::Region}", "stat": "Sum", "period": 60, "metrics": [
              ["registrar", "registrar_table_calls_total", "table", "${TableName}"],
              ["registrar", "registrar_table_units_total", "table", "${TableName}", "kind", "read"],
              ["registrar", "registrar_table_units_total", "table", "${TableName}", "kind", "write"]]}},
          {"type": "metric", "width": 12, "height": 6, "properties": {
            "title": "Retries, conflicts and deadlines", "region": "${AWS::Region}", "stat": "Sum", "period": 60, "metrics": [
              ["registrar", "registrar_retries_total", "table", "${TableName}"],
              ["registrar", "registrar_conflicts_total", "table", "${TableName}"],
              ["registrar", "registrar_deadlines_total", "table", "${TableName}"]]}},
          {"type": "metric", "width": 12, "height": 6, "properties": {
            "title": "Subjects and versions, at each change", "region": "${AWS::Region}", "stat": "Maximum", "period": 60, "metrics": [
              ["registrar", "registrar_subjects", "table", "${TableName}", "state", "live"],
              ["registrar", "registrar_versions", "table", "${TableName}", "state", "live"]]}},
          {"type": "metric", "width": 12, "height": 6, "properties": {
            "title": "Schemas, at each change", "region": "${AWS::Region}", "stat": "Maximum", "period": 60, "metrics": [
              ["registrar", "registrar_schemas", "table", "${TableName}", "type", "AVRO"],
              ["registrar", "registrar_schemas", "table", "${TableName}", "type", "JSON"],
              ["registrar", "registrar_schemas", "table", "${TableName}", "type", "PROTOBUF"]]}}
        ]}

  TableOutageAlarm:
    Type: AWS::CloudWatch::Alarm
    Condition: HasAlarms
    Properties:
      AlarmDescription: The table has an outage and only cached reads are answered
      Namespace: registrar
      MetricName: registrar_table_unavailable_total
      Dimensions: [{ Name: table, Value: !Ref TableName }]
      Statistic: Sum
      Period: 60
      ComparisonOperator: GreaterThanOrEqualToThreshold
      Threshold: 1
      EvaluationPeriods: 3
      DatapointsToAlarm: 2
      TreatMissingData: notBreaching
      AlarmActions: [!Ref AlarmTopicArn]

  DeadlineAlarm:
    Type: AWS::CloudWatch::Alarm
    Condition: HasAlarms
    Properties:
      AlarmDescription: Requests run out of time
      Namespace: registrar
      MetricName: registrar_deadlines_total
      Dimensions: [{ Name: table, Value: !Ref TableName }]
      Statistic: Sum
      Period: 60
      ComparisonOperator: GreaterThanOrEqualToThreshold
      Threshold: 1
      EvaluationPeriods: 3
      DatapointsToAlarm: 2
      TreatMissingData: notBreaching
      AlarmActions: [!Ref AlarmTopicArn]

  ConflictAlarm:
    Type: AWS::CloudWatch::Alarm
    Condition: HasAlarms
    Properties:
      AlarmDescription: Writers overtake each other 10 times a second
      Namespace: registrar
      MetricName: registrar_conflicts_total
      Dimensions: [{ Name: table, Value: !Ref TableName }]
      Statistic: Sum
      Period: 60
      ComparisonOperator: GreaterThanOrEqualToThreshold
      Threshold: 600
      EvaluationPeriods: 3
      DatapointsToAlarm: 2
      TreatMissingData: notBreaching
      AlarmActions: [!Ref AlarmTopicArn]

  RetryAlarm:
    Type: AWS::CloudWatch::Alarm
    Condition: HasAlarms
    Properties:
      AlarmDescription: Table requests are retried 10 times a second
      Namespace: registrar
      MetricName: registrar_retries_total
      Dimensions: [{ Name: table, Value: !Ref TableName }]
      Statistic: Sum
      Period: 60
      ComparisonOperator: GreaterThanOrEqualToThreshold
      Threshold: 600
      EvaluationPeriods: 3
      DatapointsToAlarm: 2
      TreatMissingData: notBreaching
      AlarmActions: [!Ref AlarmTopicArn]

Outputs:
  Url:
    Description: The dashboard in the console, for the parameter UiDashboardUrl of the registry's stack
    Value: !Sub "https://console.aws.amazon.com/cloudwatch/home?region=${AWS::Region}#dashboards:name=${Dashboard}"
