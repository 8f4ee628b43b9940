# What AWS would answer, for terraform_applied.py.
mock_provider "aws" {
  mock_data "aws_caller_identity" {
    defaults = { account_id = "111122223333" }
  }
  mock_data "aws_partition" {
    defaults = { partition = "aws", dns_suffix = "amazonaws.com" }
  }
  mock_data "aws_region" {
    defaults = { region = "us-east-1" }
  }
  mock_resource "aws_iam_role" {
    defaults = { arn = "arn:aws:iam::111122223333:role/function" }
  }
  mock_resource "aws_cloudwatch_log_group" {
    defaults = { arn = "arn:aws:logs:us-east-1:111122223333:log-group:function" }
  }
  mock_resource "aws_secretsmanager_secret" {
    defaults = { arn = "arn:aws:secretsmanager:us-east-1:111122223333:secret:generated" }
  }
  mock_resource "aws_sqs_queue" {
    defaults = { arn = "arn:aws:sqs:us-east-1:111122223333:changes" }
  }
  mock_resource "aws_cloudwatch_event_rule" {
    defaults = { arn = "arn:aws:events:us-east-1:111122223333:rule/changes" }
  }
  mock_resource "aws_api_gateway_rest_api" {
    defaults = { execution_arn = "arn:aws:execute-api:us-east-1:111122223333:api" }
  }
}

override_resource {
  target = aws_lambda_function.this["read"]
  values = { arn = "arn:aws:lambda:us-east-1:111122223333:function:read", invoke_arn = "<ReadFunction>" }
}

override_resource {
  target = aws_lambda_function.this["write"]
  values = { arn = "arn:aws:lambda:us-east-1:111122223333:function:write", invoke_arn = "<WriteFunction>" }
}

override_resource {
  target = aws_lambda_function.this["ui"]
  values = { arn = "arn:aws:lambda:us-east-1:111122223333:function:ui", invoke_arn = "<UiFunction>" }
}

override_resource {
  target = aws_lambda_function.this["changes"]
  values = { arn = "arn:aws:lambda:us-east-1:111122223333:function:changes" }
}
