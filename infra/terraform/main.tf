# The REST API of template.yaml as a Terraform module, over the zips of a release: docs/operate/aws-variants.md.

terraform {
  # ui_key.tf needs write-only arguments, which came with 1.11, and the ephemeral password, which came with random 3.7.
  required_version = ">= 1.11"
  required_providers {
    aws    = { source = "hashicorp/aws", version = "~> 6.0" }
    random = { source = "hashicorp/random", version = "~> 3.7" }
  }
}

data "aws_caller_identity" "this" {}
data "aws_partition" "this" {}
data "aws_region" "this" {}

locals {
  region     = data.aws_region.this.region
  table_name = var.existing_table == "" ? aws_dynamodb_table.this[0].name : var.existing_table
  table_arn  = "arn:${data.aws_partition.this.partition}:dynamodb:${local.region}:${data.aws_caller_identity.this.account_id}:table/${local.table_name}"
}

resource "aws_dynamodb_table" "this" {
  count                       = var.existing_table == "" ? 1 : 0
  name                        = var.name
  billing_mode                = "PAY_PER_REQUEST"
  hash_key                    = "pk"
  range_key                   = "sk"
  deletion_protection_enabled = true
  stream_enabled              = var.changes
  stream_view_type            = var.changes ? "KEYS_ONLY" : null

  attribute {
    name = "pk"
    type = "S"
  }
  attribute {
    name = "sk"
    type = "S"
  }
  # Only audit events and the changes of the feed have the attribute.
  ttl {
    attribute_name = "expires"
    enabled        = true
  }
  dynamic "on_demand_throughput" {
    for_each = length(var.max_units) > 0 ? [var.max_units] : []
    content {
      max_read_request_units  = lookup(on_demand_throughput.value, "read", -1)
      max_write_request_units = lookup(on_demand_throughput.value, "write", -1)
    }
  }
  point_in_time_recovery {
    enabled = true
  }
  server_side_encryption {
    enabled = true
  }
  # Schemas are needed as long as data that was written with them.
  lifecycle {
    prevent_destroy = true
  }
}
