# A REST API and not an HTTP API, which decodes the path, so that /subjects/a%2Fb would become /subjects/a/b.

locals {
  by_iam     = var.access == "iam"
  is_private = length(var.vpc_endpoint_ids) > 0
  api_host   = local.is_private ? "${aws_api_gateway_rest_api.this.id}-${var.vpc_endpoint_ids[0]}" : aws_api_gateway_rest_api.this.id

  # The function of each method. The gateway takes the longest path that matches, so each path has all methods.
  routes = [
    {
      methods = { get = "read", head = "read", x-amazon-apigateway-any-method = "write" }
      paths = [
        "/{proxy+}", "/live", "/health", "/ready", "/x", "/x/{proxy+}",
        "/subjects", "/subjects/{subject}/{proxy+}", "/compatibility",
        "/contexts", "/contexts/{context}", "/contexts/{context}/{proxy+}", "/contexts/{context}/x", "/contexts/{context}/x/{proxy+}",
        "/contexts/{context}/subjects", "/contexts/{context}/subjects/{subject}/{proxy+}", "/contexts/{context}/compatibility",
      ]
    },
    {
      methods = { get = "read", head = "read", post = "read", x-amazon-apigateway-any-method = "write" }
      paths = [
        "/", "/contexts/{context}/x/encode", "/contexts/{context}/x/decode", "/contexts/{context}/x/infer",
        "/subjects/{subject}", "/compatibility/{proxy+}", "/associations:batchGet", "/x/encode", "/x/decode", "/x/infer",
        "/contexts/{context}/subjects/{subject}", "/contexts/{context}/compatibility/{proxy+}",
        "/contexts/{context}/associations:batchGet",
        "/subjects/{subject}/validate", "/contexts/{context}/subjects/{subject}/validate",
      ]
    },
  ]
  methods_of = merge([for group in concat(local.routes, var.ui ? local.page_routes : []) : { for path in group.paths : path => group.methods }]...)
  operations = { for key in local.behind_api : key => {
    security                        = local.by_iam && key != "ui" ? [{ iam = [] }] : []
    responses                       = { "200" = { description = "The response of the function with any status" } }
    x-amazon-apigateway-integration = { type = "aws_proxy", httpMethod = "POST", uri = aws_lambda_function.this[key].invoke_arn }
  } }
  paths = { for path, methods in local.methods_of : path => merge(
    { for method, key in methods : method => local.operations[key] },
    { parameters = [
      for name in flatten(regexall("[{]([a-z]+)", path)) : { name = name, "in" = "path", required = true, schema = { type = "string" } }
    ] },
  ) }

  # The gateway's own answers, in the form that clients of the registry parse. `messageString` has its quotes.
  gateway_codes = {
    DEFAULT_4XX                  = 400
    UNAUTHORIZED                 = 401
    ACCESS_DENIED                = 403
    MISSING_AUTHENTICATION_TOKEN = 403
    EXPIRED_TOKEN                = 403
    INVALID_SIGNATURE            = 403
    WAF_FILTERED                 = 403
    REQUEST_TOO_LARGE            = 413
    THROTTLED                    = 429
    QUOTA_EXCEEDED               = 429
    DEFAULT_5XX                  = 502
    INTEGRATION_FAILURE          = 502
    INTEGRATION_TIMEOUT          = 504
  }
  gateway_messages = { "502" = "The function failed or is throttled", "504" = "No response in time; a write may have taken effect" }
  challenge        = local.by_iam ? "'AWS4-HMAC-SHA256'" : "'Bearer realm=\"registrar\"'"
  gateway_responses = { for kind, code in local.gateway_codes : kind => merge(
    { responseTemplates = { "application/json" = format(
      "{\"error_code\":%d,\"message\":%s}", code, try(jsonencode(local.gateway_messages[code]), "$context.error.messageString"),
    ) } },
    kind == "DEFAULT_4XX" ? {} : { statusCode = tostring(code) },
    contains([401, 403], code) ? { responseParameters = { "gatewayresponse.header.WWW-Authenticate" = local.challenge } } : {},
  ) }

  every_call = { Principal = "*", Action = "execute-api:Invoke", Resource = "execute-api:/*" }
  outsiders = {
    REGIONAL = { NotIpAddress = { "aws:SourceIp" = var.allowed_cidrs } }
    PRIVATE  = { StringNotEquals = { "aws:SourceVpce" = var.vpc_endpoint_ids } }
  }
  endpoint_type = local.is_private ? "PRIVATE" : "REGIONAL"
  resource_policy = concat(
    [merge(local.every_call, { Effect = "Deny", Condition = local.outsiders[local.endpoint_type] })],
    # An Allow would let in callers whom IAM does not allow.
    local.by_iam ? [] : [merge(local.every_call, { Effect = "Allow" })],
    local.by_iam && var.ui ? [merge(local.every_call, { Effect = "Allow", Resource = local.page_calls })] : [],
  )

  policy = { Version = "2012-10-17", Statement = local.resource_policy }

  # A new body overwrites the settings of the API. Without the endpoints in it, their host names would vanish for a while.
  servers = local.is_private ? {
    servers = [{ url = "/", x-amazon-apigateway-endpoint-configuration = { vpcEndpointIds = var.vpc_endpoint_ids } }]
  } : {}

  signature = { type = "apiKey", name = "Authorization", "in" = "header", x-amazon-apigateway-authtype = "awsSigv4" }
  body = {
    openapi    = "3.0.1"
    info       = { title = var.name, version = "1" }
    paths      = local.paths
    components = { securitySchemes = local.by_iam ? { iam = local.signature } : {} }
    # Answers may be gzip, which the gateway passes on unchanged only for a binary type.
    x-amazon-apigateway-binary-media-types = ["*/*"]
    x-amazon-apigateway-gateway-responses  = local.gateway_responses
    x-amazon-apigateway-policy             = local.policy
  }
}

# The body names no TLS policy. Importing one leaves the API updating for about 15 minutes, for which provider 6.46 does not wait,
# and providers with the argument `endpoint_access_mode` would try to remove the mode again. tls_override.tf.example is for those.
resource "aws_api_gateway_rest_api" "this" {
  name = var.name
  body = jsonencode(merge(local.body, local.servers))

  endpoint_configuration {
    types            = [local.endpoint_type]
    vpc_endpoint_ids = local.is_private ? var.vpc_endpoint_ids : null
    ip_address_type  = local.is_private ? "dualstack" : "ipv4"
  }
}

# After it has sent a new body, a provider below 6.48 puts the previous policy back. This resource then sets the right one.
resource "aws_api_gateway_rest_api_policy" "this" {
  rest_api_id = aws_api_gateway_rest_api.this.id
  # The gateway stores whole ARNs, so the short form would be a change in every plan.
  policy = replace(jsonencode(local.policy), "execute-api:/", "${aws_api_gateway_rest_api.this.execution_arn}/")
}

resource "aws_api_gateway_deployment" "this" {
  depends_on  = [aws_api_gateway_rest_api_policy.this]
  rest_api_id = aws_api_gateway_rest_api.this.id
  # Routes and resource policy reach callers only with a new deployment.
  triggers = { body = sha256(aws_api_gateway_rest_api.this.body) }

  lifecycle {
    create_before_destroy = true
  }
}

resource "aws_api_gateway_stage" "this" {
  rest_api_id   = aws_api_gateway_rest_api.this.id
  deployment_id = aws_api_gateway_deployment.this.id
  stage_name    = var.stage_name
}

resource "aws_api_gateway_method_settings" "this" {
  rest_api_id = aws_api_gateway_rest_api.this.id
  stage_name  = aws_api_gateway_stage.this.stage_name
  method_path = "*/*"

  settings {
    throttling_rate_limit  = var.throttling_rate
    throttling_burst_limit = var.throttling_burst
  }
}
