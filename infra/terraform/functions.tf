locals {
  behind_api    = toset(concat(["read", "write"], var.ui ? ["ui"] : []))
  functions     = setunion(local.behind_api, var.changes ? ["changes"] : [])
  notes_key_use = var.usage || var.store_refusals || contains(["keys", "report-only"], var.access)

  environment = {
    REGISTRAR_TABLE                 = local.table_name
    REGISTRAR_BASE_PATH             = var.base_path
    REGISTRAR_ID_RANGE              = var.id_range
    REGISTRAR_EXPORTER_DESTINATIONS = join(",", var.exporter_destinations)
    REGISTRAR_USAGE                 = var.usage
    REGISTRAR_STORE_REFUSALS        = var.store_refusals
    REGISTRAR_SEARCH                = var.search
    REGISTRAR_CHANGES               = var.changes
    REGISTRAR_CHANGES_SOURCE        = var.changes_source
    REGISTRAR_KMS_DATA_KEYS         = var.kms_data_keys
    REGISTRAR_KEK_KMS_KEY_ARNS      = join(",", var.kek_kms_key_arns)
    REGISTRAR_FRONTS                = "rest-api"
    REGISTRAR_ACCESS                = var.access
    REGISTRAR_ANONYMOUS_READ        = var.anonymous_read
    REGISTRAR_GRANTS                = var.grants
    REGISTRAR_ISSUERS               = var.issuers
    REGISTRAR_IDS_BY                = var.ids_by
    REGISTRAR_REQUIRE_APPROVAL      = var.require_approval
    REGISTRAR_SELF_APPROVAL         = var.self_approval
    REGISTRAR_OLD_CLIENTS           = var.old_clients
    REGISTRAR_STRICT_SUBJECT_NAMES  = var.strict_subject_names
    REGISTRAR_ACCESS_CACHE_SECONDS  = var.access_cache_seconds
    REGISTRAR_MAX_STALENESS_SECONDS = var.max_staleness_seconds
    REGISTRAR_AUDIT_DAYS            = var.audit_days
    REGISTRAR_METRICS               = var.metrics
    REGISTRAR_REQUEST_LOG           = var.request_log
    REGISTRAR_SETTINGS              = var.settings
    RUST_LOG                        = var.log_level
  }

  statements = {
    ReadTable = {
      Action   = ["dynamodb:GetItem", "dynamodb:BatchGetItem", "dynamodb:Query", "dynamodb:Scan"]
      Resource = local.table_arn
    }
    WriteTable = {
      Action   = ["dynamodb:PutItem", "dynamodb:UpdateItem", "dynamodb:DeleteItem", "dynamodb:ConditionCheckItem"]
      Resource = local.table_arn
    }
    DecryptDataKeys = {
      Action    = "kms:Decrypt"
      Resource  = var.kms_key_arn
      Condition = { StringEquals = { "kms:EncryptionContext:registrar" = "metadata" } }
    }
    UnwrapDeks = {
      Action    = "kms:Decrypt"
      Resource  = var.kek_kms_key_arns
      Condition = { Null = { "kms:EncryptionContextKeys" = "true" } }
    }
    WrapDeks = {
      Action    = "kms:Encrypt"
      Resource  = var.kek_kms_key_arns
      Condition = { Null = { "kms:EncryptionContextKeys" = "true" } }
    }
    ReadSecrets = {
      Action   = "secretsmanager:GetSecretValue"
      Resource = var.secret_arns
    }
  }
  table_rights = { read = ["ReadTable"], write = ["ReadTable", "WriteTable"], ui = ["ReadTable", "WriteTable"], changes = ["ReadTable"] }
  kek_rights   = { read = ["UnwrapDeks"], write = ["UnwrapDeks", "WrapDeks"], ui = [], changes = [] }
  other_rights = compact([var.kms_data_keys == "" ? "" : "DecryptDataKeys", length(var.secret_arns) == 0 ? "" : "ReadSecrets"])
}

resource "aws_cloudwatch_log_group" "this" {
  for_each          = local.functions
  name              = "/aws/lambda/${var.name}-${each.key}"
  retention_in_days = var.log_retention_days
}

resource "aws_iam_role" "this" {
  for_each    = local.functions
  name_prefix = "${var.name}-${each.key}-"
  assume_role_policy = jsonencode({
    Version   = "2012-10-17"
    Statement = [{ Effect = "Allow", Action = "sts:AssumeRole", Principal = { Service = "lambda.amazonaws.com" } }]
  })
}

resource "aws_iam_role_policy" "this" {
  for_each = local.functions
  role     = aws_iam_role.this[each.key].id
  policy = jsonencode({
    Version = "2012-10-17"
    Statement = concat(
      [for sid in concat(local.table_rights[each.key], local.other_rights) : merge({ Sid = sid, Effect = "Allow" }, local.statements[sid])
      if sid != "ReadSecrets" || each.key != "changes"],
      [for sid in local.change_rights : merge({ Sid = sid, Effect = "Allow" }, local.change_statements[sid]) if each.key == "changes"],
      [for sid in local.kek_rights[each.key] : merge({ Sid = sid, Effect = "Allow" }, local.statements[sid]) if length(var.kek_kms_key_arns) > 0],
      [for sid, statement in local.page_statements : merge({ Sid = sid }, statement) if each.key == "ui"],
      [{
        Sid      = "WriteOwnLog"
        Effect   = "Allow"
        Action   = ["logs:CreateLogStream", "logs:PutLogEvents"]
        Resource = "${aws_cloudwatch_log_group.this[each.key].arn}:*"
      }],
    )
  })
}

resource "aws_lambda_function" "this" {
  for_each                       = local.functions
  depends_on                     = [aws_iam_role_policy.this]
  function_name                  = "${var.name}-${each.key}"
  role                           = aws_iam_role.this[each.key].arn
  s3_bucket                      = var.code_bucket
  s3_key                         = "${var.code_key_prefix}registrar-${each.key}.zip"
  runtime                        = "provided.al2023"
  handler                        = "bootstrap"
  architectures                  = [var.architecture]
  memory_size                    = var.memory_size
  reserved_concurrent_executions = lookup(var.concurrency, each.key == "read" ? "read" : "write", -1)
  # Below the 29 seconds that API Gateway waits, so that the client gets the function's own answer. A receiver of changes may be slow.
  timeout = each.key == "changes" ? 120 : 25

  # Lambda filters its own lines only in the JSON format. `log_level` has filtered those of the function already.
  logging_config {
    log_format            = var.platform_log ? "Text" : "JSON"
    system_log_level      = var.platform_log ? null : "WARN"
    application_log_level = var.platform_log ? null : "TRACE"
  }

  environment {
    variables = merge(
      { for name, value in local.environment : name => value if value != "" },
      { for name, value in local.page_environment : name => value if value != "" && each.key == "ui" },
      { for name, value in local.change_environment : name => value if value != "" && each.key == "changes" },
      each.key == "write" && local.notes_key_use ? { REGISTRAR_FRONTS = "rest-api,key-use-log" } : {},
    )
  }
}

resource "aws_lambda_permission" "api" {
  for_each      = local.behind_api
  action        = "lambda:InvokeFunction"
  function_name = aws_lambda_function.this[each.key].function_name
  principal     = "apigateway.amazonaws.com"
  source_arn    = "${aws_api_gateway_rest_api.this.execution_arn}/*"
}

# The read function cannot write the last use of a key. It logs the use, and the write function gets that line.
resource "aws_cloudwatch_log_subscription_filter" "key_use" {
  count           = local.notes_key_use ? 1 : 0
  depends_on      = [aws_lambda_permission.key_use]
  name            = "key-use"
  log_group_name  = aws_cloudwatch_log_group.this["read"].name
  filter_pattern  = "{ $.target = \"registrar::key_use\" }"
  destination_arn = aws_lambda_function.this["write"].arn
}

resource "aws_lambda_permission" "key_use" {
  count         = local.notes_key_use ? 1 : 0
  action        = "lambda:InvokeFunction"
  function_name = aws_lambda_function.this["write"].function_name
  principal     = "logs.amazonaws.com"
  source_arn    = "${aws_cloudwatch_log_group.this["read"].arn}:*"
}
