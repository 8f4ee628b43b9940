# The secret that signs the sessions of the web UI: docs/operate/aws-stack.md. Its value is in no plan and no state.

locals {
  generates_ui_key = var.ui && var.ui_key_arn == ""
  # The ARN comes from the version, so that the function is created only after the secret has a value.
  ui_key_arn = local.generates_ui_key ? aws_secretsmanager_secret_version.ui_key[0].secret_id : var.ui_key_arn
}

# Secrets Manager keeps the name of a deleted secret for a while, so each new secret gets a new name.
resource "aws_secretsmanager_secret" "ui_key" {
  count       = local.generates_ui_key ? 1 : 0
  name_prefix = "${var.name}-ui-"
  description = "Signs the sessions of registrar's web UI. A new value signs everybody out."
  # Only sessions depend on the value, so there is nothing to recover.
  recovery_window_in_days = 0

  lifecycle {
    postcondition {
      condition     = !contains(var.secret_arns, self.arn)
      error_message = "Remove ${self.arn} from secret_arns, which every function may read: it signs the sessions of the web UI."
    }
  }
}

ephemeral "random_password" "ui_key" {
  count   = local.generates_ui_key ? 1 : 0
  length  = 64
  special = false
}

# Every run makes another password, but only the creation of this resource writes it. So an apply leaves a rotated value alone.
resource "aws_secretsmanager_secret_version" "ui_key" {
  count                    = local.generates_ui_key ? 1 : 0
  secret_id                = aws_secretsmanager_secret.ui_key[0].arn
  secret_string_wo         = ephemeral.random_password.ui_key[0].result
  secret_string_wo_version = 1
}
