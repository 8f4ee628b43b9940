AWSTemplateFormatVersion: "2010-09-09"
Description: A dashboard for a deployed registrar; the parameters are outputs of template.yaml.

Parameters:
  ApiName:
    Type: String
    Description: Name of the REST API, which is the name of its stack.
  StageName:
    Type: String
    Default: prod
    Description: The parameter StageName of template.yaml.
  ReadFunctionName:
    Type: String
    Description: The output ReadFunctionName of template.yaml.
  WriteFunctionName:
    Type: String
    Description: The output WriteFunctionName of template.yaml.
  TableName:
    Type: String
    Description: The output TableName of template.yaml.

Resources:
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

Outputs:
  Url:
    Description: The dashboard in the console, for the parameter UiDashboardUrl of the registry's stack
    Value: !Sub "https://console.aws.amazon.com/cloudwatch/home?region=${AWS::Region}#dashboards:name=${Dashboard}"
