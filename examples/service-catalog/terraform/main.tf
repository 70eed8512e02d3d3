# Users launch clusters from the catalog, without this module and without AWS permissions of their own.
terraform {
  required_providers {
    aws       = { source = "hashicorp/aws" }
    starburst = { source = "presto-alluxio/starburst" }
  }
}

data "starburst_joint_template" "bundled" {}

locals {
  version = "v${data.starburst_joint_template.bundled.version}"
}

resource "aws_s3_object" "template" {
  bucket       = var.bucket
  key          = "joint-template/${local.version}.yaml"
  content      = data.starburst_joint_template.bundled.body
  content_type = "application/yaml"
}

resource "aws_servicecatalog_product" "cluster" {
  name  = "Presto and Alluxio cluster"
  owner = "analytics"
  type  = "CLOUD_FORMATION_TEMPLATE"

  provisioning_artifact_parameters {
    name         = local.version
    type         = "CLOUD_FORMATION_TEMPLATE"
    template_url = "https://${aws_s3_object.template.bucket}.s3.amazonaws.com/${aws_s3_object.template.key}"
  }

  lifecycle {
    # Add a newer template as another version of this product (see the README).
    ignore_changes = [provisioning_artifact_parameters]
  }
}

# The launch role may change only resources with this tag.
resource "aws_servicecatalog_tag_option" "cluster" {
  key   = "starburst:cluster"
  value = "service-catalog"
}

resource "aws_servicecatalog_tag_option_resource_association" "cluster" {
  resource_id   = aws_servicecatalog_product.cluster.id
  tag_option_id = aws_servicecatalog_tag_option.cluster.id
}

resource "aws_servicecatalog_portfolio" "analytics" {
  name          = "Analytics"
  description   = "Clusters for analysts."
  provider_name = "analytics"
}

resource "aws_servicecatalog_product_portfolio_association" "cluster" {
  portfolio_id = aws_servicecatalog_portfolio.analytics.id
  product_id   = aws_servicecatalog_product.cluster.id
}

resource "aws_servicecatalog_principal_portfolio_association" "users" {
  portfolio_id  = aws_servicecatalog_portfolio.analytics.id
  principal_arn = var.users_arn
}

resource "aws_servicecatalog_constraint" "launch" {
  type         = "LAUNCH"
  portfolio_id = aws_servicecatalog_portfolio.analytics.id
  product_id   = aws_servicecatalog_product.cluster.id
  parameters   = jsonencode({ RoleArn = var.launch_role_arn })

  depends_on = [aws_servicecatalog_product_portfolio_association.cluster]
}

# Users can attach policies to the nodes and run scripts there, so the boundary limits what they can do.
resource "aws_servicecatalog_constraint" "boundary" {
  type         = "TEMPLATE"
  portfolio_id = aws_servicecatalog_portfolio.analytics.id
  product_id   = aws_servicecatalog_product.cluster.id
  parameters = jsonencode({
    Rules = {
      NodePermissions = {
        Assertions = [for name, value in { PermissionsBoundary = var.boundary_arn, IamInstanceProfile = "" } : {
          Assert            = { "Fn::Equals" = [{ Ref = name }, value] }
          AssertDescription = "${name} must be ${coalesce(value, "empty")}."
        }]
      }
    }
  })

  depends_on = [aws_servicecatalog_product_portfolio_association.cluster]
}

output "product_id" {
  value = aws_servicecatalog_product.cluster.id
}
