# FunctionThrottleAlarm and GatewayThrottleAlarm of template.yaml, which one burst of refusals raises: docs/operate/run-books.md.

locals {
  throttle_alarms = {
    function = {
      description = "Lambda throttles a function"
      threshold   = 1
      expression  = "SUM(METRICS())"
      namespace   = "AWS/Lambda"
      stat        = "Sum"
      metrics     = { for key in local.behind_api : key => { name = "Throttles", dimensions = { FunctionName = "${var.name}-${key}" } } }
    }
    gateway = {
      description = "API Gateway throttles requests (429), or refuses callers (401, 403), such as those outside the allowed networks"
      threshold   = 50
      expression  = "requests - FILL(relayed, 0)"
      namespace   = "AWS/ApiGateway"
      stat        = "SampleCount"
      metrics = {
        requests = { name = "Count", dimensions = { ApiName = var.name, Stage = var.stage_name } }
        relayed  = { name = "IntegrationLatency", dimensions = { ApiName = var.name, Stage = var.stage_name } }
      }
    }
  }
}

resource "aws_cloudwatch_metric_alarm" "throttles" {
  for_each            = { for key, alarm in local.throttle_alarms : key => alarm if var.alarm_topic_arn != "" }
  alarm_name          = "${var.name}-${each.key}-throttle"
  alarm_description   = each.value.description
  comparison_operator = "GreaterThanOrEqualToThreshold"
  threshold           = each.value.threshold
  evaluation_periods  = 5
  datapoints_to_alarm = 1
  treat_missing_data  = "notBreaching"
  alarm_actions       = [var.alarm_topic_arn]

  metric_query {
    id          = "result"
    expression  = each.value.expression
    return_data = true
  }
  dynamic "metric_query" {
    for_each = each.value.metrics
    content {
      id = metric_query.key
      metric {
        namespace   = each.value.namespace
        metric_name = metric_query.value.name
        dimensions  = metric_query.value.dimensions
        period      = 60
        stat        = each.value.stat
      }
    }
  }
}
