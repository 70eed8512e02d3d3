# All differences between the environments are variables. This file is shared by all.

terraform {
  required_version = ">= 1.4"

  required_providers {
    starburst = {
      source = "presto-alluxio/starburst"
    }
  }
}

provider "starburst" {
  region              = var.region
  allowed_account_ids = [var.account_id]
  default_tags        = { environment = var.environment, managed-by = "terraform" }
}

resource "starburst_presto_alluxio_cluster" "analytics" {
  network = { subnet_id = var.subnet_id }

  ec2 = {
    worker_count              = var.worker_count
    worker_instance_type      = var.worker_instance_type
    coordinator_instance_type = "r7i.large"
    ha_coordinator_count      = var.coordinators
  }

  catalogs = {
    bench = { tpch = {} }
    lake  = { iceberg = { metastore = "glue" } }
  }

  alluxio = {
    s3_root_mount = var.s3_root_mount
  }

  # AWS refuses to delete a protected stack.
  stack = {
    name                   = "analytics-${var.environment}-hcl"
    owner                  = "analytics/${var.environment}"
    termination_protection = var.protected
    prevent_replacement    = var.protected
  }

  lifecycle {
    precondition {
      condition     = var.environment == terraform.workspace
      error_message = "These variables are for ${var.environment}, but the workspace is ${terraform.workspace}. Run `terraform workspace select -or-create ${var.environment}`."
    }
  }
}

# prevent_destroy takes no variable, so it is on a resource that is replaced and destroyed with the cluster.
resource "terraform_data" "protection" {
  count            = var.protected ? 1 : 0
  triggers_replace = starburst_presto_alluxio_cluster.analytics.id

  lifecycle {
    prevent_destroy = true
  }
}

output "coordinator_url" {
  description = "Trino URL for the web interface, JDBC and REST."
  value       = starburst_presto_alluxio_cluster.analytics.coordinator_url
}

output "stack_name" {
  description = "Name of the CloudFormation stack."
  value       = starburst_presto_alluxio_cluster.analytics.stack_name
}
