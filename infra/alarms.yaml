AWSTemplateFormatVersion: "2010-09-09"
Description: >-
  Alarms and a dashboard for a deployed registrar; the parameters are outputs of template.yaml. It is kept for the stacks that
  were made from it. For a new one, set AlarmTopicArn of template.yaml and deploy infra/dashboard.yaml.

Parameters:
  ApiName:
    Type: String
    Description: Name of the REST API, which is the name of its stack.
  StageName:
    Type: String
    Default: prod
  ReadFunctionName:
    Type: String
  WriteFunctionName:
    Type: String
  TableName:
    Type: String
  AlarmTopicArn:
    Type: String
    Default: ""
    Description: SNS topic that hears of alarms. Empty for none.

Conditions:
  HasTopic: !Not [!Equals [!Ref AlarmTopicArn, ""]]

Resources:
  # A 5xx is never the client's doing, so one in a minute is worth a look.
  ServerErrors:
    Type: AWS::CloudWatch::Alarm
    Properties:
      AlarmDescription: The API returned 5xx
      Namespace: AWS/ApiGateway
      MetricName: 5XXError
      Dimensions:
        - { Name: ApiName, Value: !Ref ApiName }
        - { Name: Stage, Value: !Ref StageName }
      Statistic: Sum
      Period: 60
      EvaluationPeriods: 3
      DatapointsToAlarm: 2
      Threshold: 1
      ComparisonOperator: GreaterThanOrEqualToThreshold
      TreatMissingData: notBreaching
      AlarmActions: !If [HasTopic, [!Ref AlarmTopicArn], []]

  ReadErrors:
    Type: AWS::CloudWatch::Alarm
    Properties:
      AlarmDescription: The read function failed or ran out of time
      Namespace: AWS/Lambda
      MetricName: Errors
      Dimensions: [{ Name: FunctionName, Value: !Ref ReadFunctionName }]
      Statistic: Sum
      Period: 60
      EvaluationPeriods: 1
      Threshold: 1
      ComparisonOperator: GreaterThanOrEqualToThreshold
      TreatMissingData: notBreaching
      AlarmActions: !If [HasTopic, [!Ref AlarmTopicArn], []]

  WriteErrors:
    Type: AWS::CloudWatch::Alarm
    Properties:
      AlarmDescription: The write function failed or ran out of time
      Namespace: AWS/Lambda
      MetricName: Errors
      Dimensions: [{ Name: FunctionName, Value: !Ref WriteFunctionName }]
      Statistic: Sum
      Period: 60
      EvaluationPeriods: 1
      Threshold: 1
      ComparisonOperator: GreaterThanOrEqualToThreshold
      TreatMissingData: notBreaching
      AlarmActions: !If [HasTopic, [!Ref AlarmTopicArn], []]

  # An on-demand table throttles when one key is too hot; the retry loop hides it until its budget is spent.
  TableThrottled:
    Type: AWS::CloudWatch::Alarm
    Properties:
      AlarmDescription: DynamoDB throttled the registry's table
      Namespace: AWS/DynamoDB
      MetricName: ThrottledRequests
      Dimensions:
        - { Name: TableName, Value: !Ref TableName }
        - { Name: Operation, Value: TransactWriteItems }
      Statistic: Sum
      Period: 60
      EvaluationPeriods: 5
      DatapointsToAlarm: 3
      Threshold: 1
      ComparisonOperator: GreaterThanOrEqualToThreshold
      TreatMissingData: notBreaching
      AlarmActions: !If [HasTopic, [!Ref AlarmTopicArn], []]

  Dashboard:
    Type: AWS::CloudWatch::Dashboard
    Properties:
      DashboardName: !Sub "${ApiName}-registrar"
      DashboardBody: !Sub |
        {"widgets": [
          {"type": "metric", "x": 0, "y": 0, "width": 12, "height": 6, "properties": {
            "title": "Requests and errors", "region": "${AWS::Region}", "stat": "Sum", "period": 60, "metrics": [
              ["AWS/ApiGateway", "Count", "ApiName", "${ApiName}", "Stage", "${StageName}"],
              [".", "4XXError", ".", ".", ".", "."],
              [".", "5XXError", ".", ".", ".", "."]]}},
          {"type": "metric", "x": 12, "y": 0, "width": 12, "height": 6, "properties": {
            "title": "Latency, p50 and p99", "region": "${AWS::Region}", "period": 60, "metrics": [
              ["AWS/ApiGateway", "Latency", "ApiName", "${ApiName}", "Stage", "${StageName}", {"stat": "p50"}],
              ["...", {"stat": "p99"}]]}},
          {"type": "metric", "x": 0, "y": 6, "width": 12, "height": 6, "properties": {
            "title": "Functions", "region": "${AWS::Region}", "period": 60, "metrics": [
              ["AWS/Lambda", "Duration", "FunctionName", "${ReadFunctionName}", {"stat": "p99"}],
              ["...", "${WriteFunctionName}", {"stat": "p99"}],
              [".", "ConcurrentExecutions", ".", "${ReadFunctionName}", {"stat": "Maximum"}],
              ["...", "${WriteFunctionName}", {"stat": "Maximum"}]]}},
          {"type": "metric", "x": 12, "y": 6, "width": 12, "height": 6, "properties": {
            "title": "Consumed capacity", "region": "${AWS::Region}", "stat": "Sum", "period": 60, "metrics": [
              ["AWS/DynamoDB", "ConsumedReadCapacityUnits", "TableName", "${TableName}"],
              [".", "ConsumedWriteCapacityUnits", ".", "."]]}}
        ]}
