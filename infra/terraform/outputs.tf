locals {
  url = "https://${local.api_host}.execute-api.${local.region}.${data.aws_partition.this.dns_suffix}/${aws_api_gateway_stage.this.stage_name}"
}

output "url" {
  description = "The value of schema.registry.url for clients."
  value       = local.url
}

output "pages_url" {
  description = "The address of the web UI, if ui is true."
  value       = var.ui ? coalesce(var.ui_url, "${local.url}/ui") : null
}

output "ui_key_arn" {
  description = "The secret that signs the sessions of the web UI, if ui is true."
  value       = var.ui ? local.ui_key_arn : null
}

output "table_name" {
  description = "For registrar keys create --table."
  value       = local.table_name
}

output "first_key_command" {
  description = "Run this next. It prints the first API key."
  value       = "registrar keys create --table ${local.table_name} --region ${local.region} --principal admin --role administrator"
}

output "doctor_command" {
  description = "Then run this, with the key in REGISTRAR_API_KEY. It checks the deployment."
  value       = "registrar doctor ${local.url} --write"
}

output "api_id" {
  description = "For a custom domain."
  value       = aws_api_gateway_rest_api.this.id
}

output "function_names" {
  description = "For alarms and dashboards."
  value       = { for key, function in aws_lambda_function.this : key => function.function_name }
}
