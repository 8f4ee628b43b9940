# What the function of the web UI has beyond the others: docs/operate/aws-stack.md.

locals {
  page_routes = [{
    methods = { get = "ui", head = "ui", post = "ui", x-amazon-apigateway-any-method = "write" }
    paths   = ["/ui", "/ui/{proxy+}"]
  }]
  # Each wildcard follows stage, method and `/ui/`, so it matches no path of the API.
  page_calls = flatten([
    for method in ["GET", "HEAD", "POST"] : [for path in ["ui", "ui/*"] : "execute-api:/${var.stage_name}/${method}/${path}"]
  ])

  page_environment = {
    REGISTRAR_UI_KEY_ARN       = local.ui_key_arn
    REGISTRAR_UI_URL           = var.ui_url
    REGISTRAR_UI_DASHBOARD_URL = var.ui_dashboard_url
  }

  page_statements = {
    ReadUiKey = {
      Effect   = "Allow"
      Action   = "secretsmanager:GetSecretValue"
      Resource = local.ui_key_arn
    }
    # Strangers reach this function, so a flaw in it must not give them a key or a role.
    NoKeysOrPolicy = {
      Effect    = "Deny"
      Action    = ["dynamodb:PutItem", "dynamodb:UpdateItem", "dynamodb:DeleteItem"]
      Resource  = local.table_arn
      Condition = { "ForAnyValue:StringLike" = { "dynamodb:LeadingKeys" = ["KEY", "KEY/*/*", "POL", "POL/*", "KEK", "DEK/*", "EVC/*"] } }
    }
  }
}
