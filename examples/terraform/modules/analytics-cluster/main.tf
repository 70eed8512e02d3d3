locals {
  tags = merge(var.tags, { environment = var.environment })
}

resource "starburst_presto_alluxio_cluster" "this" {
  network = {
    vpc_id             = data.aws_vpc.this.id
    subnet_id          = data.aws_subnet.this.id
    security_group_ids = data.aws_security_groups.this.ids
  }

  ec2 = {
    worker_count              = var.worker_count
    worker_instance_type      = var.worker_instance_type
    coordinator_instance_type = var.coordinator_instance_type
    ha_coordinator_count      = var.coordinator_count
    session_manager           = var.session_manager

    rolling_update = {
      max_batch_size = var.max_batch_size
      drain_timeout  = var.drain_timeout
    }
  }

  presto = {
    allow_external_access_on_http = length(var.external_access_cidrs) > 0
    external_access_cidrs         = length(var.external_access_cidrs) > 0 ? var.external_access_cidrs : null
    coordinator_configuration     = var.configuration_folder
    worker_configuration          = var.configuration_folder
  }

  alluxio = {
    # The ID is unknown until the bucket exists. So the plan of a new cluster does not look for the bucket.
    s3_root_mount = "s3://${aws_s3_bucket.this["data"].id}/alluxio"
    properties    = var.alluxio_properties
  }

  hive_metastore = {
    type = var.hive_metastore_type
  }

  monitoring = {
    cloud_watch_metrics = var.cloud_watch_metrics
    alarm_topic_arn     = var.alarm_topic_arn
  }

  superset = {
    enabled       = var.superset
    instance_type = "m7i.large"
  }

  stack = {
    name                   = var.name
    owner                  = "${var.environment}/${var.name}"
    tags                   = local.tags
    asset_bucket           = aws_s3_bucket.this["assets"].id
    prevent_replacement    = var.protect
    termination_protection = var.protect
  }

  # Nodes use the bucket while they boot, so it must be private and encrypted before they start, and is deleted
  # after them.
  depends_on = [
    aws_s3_bucket_public_access_block.this,
    aws_s3_bucket_server_side_encryption_configuration.this,
    aws_s3_bucket_versioning.this,
  ]
}

# prevent_destroy takes no variable, so it is on a resource that is replaced and destroyed with the cluster.
resource "terraform_data" "protection" {
  count            = var.protect ? 1 : 0
  triggers_replace = starburst_presto_alluxio_cluster.this.id

  lifecycle {
    prevent_destroy = true
  }
}
