# A variable with the name of a parameter of template.yaml has its meaning and its default.

variable "name" {
  description = "Name of API and table, and the beginning of other names."
  type        = string
  default     = "registrar"
}

variable "code_bucket" {
  description = "S3 bucket with the zips of a release, in the region of the functions."
  type        = string
}

variable "code_key_prefix" {
  description = "The part of the keys before registrar-read.zip and the other zips. New code needs a new prefix."
  type        = string
}

variable "architecture" {
  description = "Processor that the zips are built for."
  type        = string
  default     = "arm64"
  validation {
    condition     = contains(["arm64", "x86_64"], var.architecture)
    error_message = "Use arm64 or x86_64."
  }
}

variable "memory_size" {
  description = "Memory of each function in MB."
  type        = number
  default     = 512
  validation {
    condition     = var.memory_size >= 128
    error_message = "A function needs at least 128 MB."
  }
}

variable "concurrency" {
  description = "Reserved concurrency, such as { write = 0 }, which stops that function. The web UI function and the changes function each reserve the value of write once more."
  type        = map(number)
  default     = {}
  validation {
    condition     = length(setsubtract(keys(var.concurrency), ["read", "write"])) == 0
    error_message = "The functions are read and write."
  }
}

variable "access" {
  description = "How callers are identified. report-only and anonymous let everybody read and write."
  type        = string
  default     = "keys"
  validation {
    condition     = contains(["keys", "iam", "report-only", "anonymous"], var.access)
    error_message = "Use keys, iam, report-only or anonymous."
  }
  validation {
    condition     = var.access != "iam" || (!var.anonymous_read && (var.issuers == "" || var.ui))
    error_message = "anonymous_read needs access = keys. So do issuers, unless ui is true."
  }
}

variable "allowed_cidrs" {
  description = "Address ranges that may call the API. The default lets nobody in."
  type        = list(string)
  default     = ["127.0.0.1/32"]
  validation {
    condition     = length(var.allowed_cidrs) > 0 && alltrue([for cidr in var.allowed_cidrs : can(cidrhost(cidr, 0))])
    error_message = "Name at least one range, such as 203.0.113.0/24."
  }
}

variable "vpc_endpoint_ids" {
  description = "VPC endpoints of execute-api. If set, the API is private, and only they may call it."
  type        = list(string)
  default     = []
  validation {
    condition     = length(var.vpc_endpoint_ids) == 0 || join(",", var.allowed_cidrs) == "127.0.0.1/32"
    error_message = "A private API ignores allowed_cidrs. Use the security groups of the endpoints."
  }
}

variable "anonymous_read" {
  description = "Whether a request without credentials may read every subject."
  type        = bool
  default     = false
}

variable "grants" {
  description = "Roles of principals and groups, as JSON."
  type        = string
  default     = ""
}

variable "issuers" {
  description = "Issuers of JWTs, as JSON."
  type        = string
  default     = ""
}

variable "secret_arns" {
  description = "Each secretArn and clientSecretArn of issuers."
  type        = list(string)
  default     = []
  validation {
    condition     = alltrue([for arn in var.secret_arns : can(regex("^arn:[^*?]+$", arn))])
    error_message = "Name each secret by its ARN, without wildcards."
  }
}

variable "require_approval" {
  description = "Whether a new version needs a caller who may approve drafts."
  type        = bool
  default     = false
}

variable "self_approval" {
  description = "Whether the author of a draft may approve it."
  type        = bool
  default     = false
}

variable "old_clients" {
  description = "Whether Java clients get only the members of a response that those before 6.0.3 and 6.1.2 know."
  type        = bool
  default     = false
}

variable "strict_subject_names" {
  description = "Whether new versions need a subject of 1 to 249 letters, digits, dots, underscores and hyphens."
  type        = bool
  default     = false
}

variable "search" {
  description = "Whether new versions get search hints, and GET /search is available."
  type        = bool
  default     = true
}

variable "ui" {
  description = "Adds a function for the web UI at /ui, which has its own sign-in in every mode: docs/operate/aws-stack.md."
  type        = bool
  default     = false
}

variable "ui_key_arn" {
  description = "Your own secret of at least 32 random bytes that signs the sessions. If empty, the module generates one."
  type        = string
  default     = ""
  validation {
    condition     = can(regex("^(arn:[^*?]+)?$", var.ui_key_arn)) && !contains(var.secret_arns, var.ui_key_arn)
    error_message = "Give the ARN of a secret, without wildcards. It must not be in secret_arns, which every function may read."
  }
}

variable "ui_url" {
  description = "Public address of the web UI. Needed only for OIDC or behind a proxy."
  type        = string
  default     = ""
  validation {
    condition     = can(regex("^(https://[^\\s?#@]+/ui)?$", var.ui_url))
    error_message = "Give an address such as https://registry.example.com/ui."
  }
}

variable "ui_dashboard_url" {
  description = "Address of a dashboard to which the web UI links. Empty for none."
  type        = string
  default     = ""
  validation {
    condition     = can(regex("^(https://\\S+)?$", var.ui_dashboard_url))
    error_message = "Give an address that begins with https://."
  }
}

variable "ids_by" {
  description = "Whether a read by id needs a permission on the context, or on a subject."
  type        = string
  default     = "subject"
  validation {
    condition     = contains(["context", "subject"], var.ids_by)
    error_message = "Use context or subject."
  }
}

variable "access_cache_seconds" {
  description = "Seconds for which keys and policies are cached, which delays a revocation by as much."
  type        = number
  default     = 0
}

variable "max_staleness_seconds" {
  description = "Seconds for which a cached response to a read is sent without checking the table."
  type        = number
  default     = 0
}

variable "settings" {
  description = "Settings that have no variable, separated by semicolons, such as REGISTRAR_OUTAGE_SECONDS=0."
  type        = string
  default     = ""
  validation {
    condition     = can(regex("^([A-Z][A-Z0-9_]*=[^;]*(;|$))*$", var.settings))
    error_message = "Write pairs NAME=VALUE, separated by semicolons."
  }
}

variable "audit_days" {
  description = "Days the table keeps an audit event."
  type        = number
  default     = 400
}

variable "kms_data_keys" {
  description = "Keys that encrypt sensitive metadata, as comma-separated NAME:CIPHERTEXT."
  type        = string
  default     = ""
}

variable "kms_key_arn" {
  description = "The KMS key with which kms_data_keys were made."
  type        = string
  default     = ""
  validation {
    condition     = var.kms_data_keys == "" || can(regex("^arn:[^*?]+$", var.kms_key_arn))
    error_message = "kms_data_keys need the ARN of their key, without wildcards."
  }
}

variable "kek_kms_key_arns" {
  description = "KMS keys that the functions use for shared KEKs: docs/guides/field-encryption.md."
  type        = list(string)
  default     = []
  validation {
    condition     = alltrue([for arn in var.kek_kms_key_arns : can(regex("^arn:[a-z0-9-]+:kms:[a-z0-9-]+:[0-9]{12}:key/[A-Za-z0-9-]+$", arn)) && arn != var.kms_key_arn])
    error_message = "kek_kms_key_arns are ARNs of keys, without aliases and wildcards, and without kms_key_arn."
  }
}

variable "changes" {
  description = "Turns the feed of changes on, and adds the function on the table's stream that delivers it: docs/guides/changes.md."
  type        = bool
  default     = false
  validation {
    condition     = var.changes ? (var.existing_table == "") == (var.stream_arn == "") : var.event_bus == "" && var.webhooks_secret == ""
    error_message = "event_bus and webhooks_secret need changes = true. That needs stream_arn exactly if existing_table is set."
  }
}

variable "changes_days" {
  description = "Days the feed keeps a change."
  type        = number
  default     = 30
  validation {
    condition     = var.changes_days >= 1 && var.changes_days <= 36500
    error_message = "Give 1 to 36500 days."
  }
}

variable "changes_source" {
  description = "The source that each change names, such as the public URL of the registry."
  type        = string
  default     = "registrar"
  validation {
    condition     = can(regex("^([A-Za-z0-9_.~:/?#@!$&'()*+,;=\\[\\]-]|%[0-9A-Fa-f]{2})+$", var.changes_source))
    error_message = "changes_source must be a URI reference, such as https://registry.example.com."
  }
}

variable "event_bus" {
  description = "Name of an EventBridge bus that gets each change, such as default. Empty for none."
  type        = string
  default     = ""
  validation {
    condition     = can(regex("^[A-Za-z0-9_./-]*$", var.event_bus))
    error_message = "Give the name of one bus, not its ARN."
  }
}

variable "webhooks_secret" {
  description = "ARN of a secret with the JSON list of webhooks. Empty for none."
  type        = string
  default     = ""
  validation {
    condition     = can(regex("^(arn:[^*?]+)?$", var.webhooks_secret))
    error_message = "Give the ARN of a secret, without wildcards."
  }
}

variable "exporter_destinations" {
  description = "URLs of the registries and OAuth token endpoints that exporters may call: docs/guides/exporters.md."
  type        = list(string)
  default     = []
  validation {
    condition     = alltrue([for url in var.exporter_destinations : var.changes && can(regex("^https?://[^ ,@?#*]+$", url))])
    error_message = "Give whole http or https URLs. Exporters need changes = true."
  }
}

variable "store_refusals" {
  description = "Whether refused registrations and lookups are stored for seven days: docs/guides/troubleshooting.md."
  type        = bool
  default     = false
}

variable "usage" {
  description = "Whether the last day on which each principal fetched each schema id is stored: docs/guides/versions.md."
  type        = bool
  default     = false
}

variable "stream_arn" {
  description = "With changes = true, the stream of an existing_table. It may have any view type."
  type        = string
  default     = ""
}

variable "alarm_topic_arn" {
  description = "SNS topic for the alarms on throttling and on the changes function. If empty, there are no alarms."
  type        = string
  default     = ""
}

variable "existing_table" {
  description = "Name of the table to use. If empty, the module creates one."
  type        = string
  default     = ""
  validation {
    condition     = can(regex("^[A-Za-z0-9_.-]*$", var.existing_table))
    error_message = "Give the name of one table, not its ARN."
  }
}

variable "max_units" {
  description = "Request units per second above which DynamoDB throttles the module's own table, such as { read = 1000 }. -1 removes a cap."
  type        = map(number)
  default     = {}
  validation {
    condition     = alltrue([for kind, units in var.max_units : contains(["read", "write"], kind) && (units >= 1 || units == -1)])
    error_message = "The keys are read and write, and a value is at least 1, or -1 for no cap."
  }
  validation {
    condition     = length(var.max_units) == 0 || var.existing_table == ""
    error_message = "The module does not change an existing_table. Use update-table."
  }
}

variable "id_range" {
  description = "Ids that new schemas get, as FIRST-LAST. Empty for all."
  type        = string
  default     = ""
}

variable "stage_name" {
  description = "Last part of the URL."
  type        = string
  default     = "prod"
}

variable "base_path" {
  description = "Base path under which a custom domain maps the API."
  type        = string
  default     = ""
}

variable "throttling_rate" {
  description = "Requests per second that the API accepts for each route and method. It is a target, and does not cap the bill."
  type        = number
  default     = 2000
}

variable "throttling_burst" {
  description = "Requests above the rate that the API accepts at once, for each route and method."
  type        = number
  default     = 1250
}

variable "metrics" {
  description = "Metrics of the registry itself, which CloudWatch charges for."
  type        = string
  default     = "off"
  validation {
    condition     = contains(["off", "basic", "detailed"], var.metrics)
    error_message = "Use off, basic or detailed."
  }
}

variable "request_log" {
  description = "Whether the functions log each request."
  type        = bool
  default     = false
}

variable "platform_log" {
  description = "Whether Lambda logs the start and the report of each successful invocation."
  type        = bool
  default     = true
}

variable "log_level" {
  description = "Level of the logs."
  type        = string
  default     = "info"
}

variable "log_retention_days" {
  description = "Days the logs are kept."
  type        = number
  default     = 30
}
