variable "bucket" {
  type        = string
  description = "An existing bucket for the template; users need no access to it."
}

variable "launch_role_arn" {
  type        = string
  description = "The role that launches clusters on behalf of users."
}

variable "boundary_arn" {
  type        = string
  description = "The permissions boundary for the roles of the nodes."
}

variable "users_arn" {
  type        = string
  description = "The role, group or user that may launch them."
}
