variable "name" {
  description = "The name of the release and of its cluster. A new name replaces the cluster."
  type        = string

  validation {
    condition     = can(regex("^[a-z]([a-z0-9-]{0,30}[a-z0-9])?$", var.name))
    error_message = "The name must begin with a letter, and have at most 32 letters, digits and dashes."
  }
}

variable "namespace" {
  description = "The namespace of the operator and the cluster. A new one replaces the cluster."
  type        = string
  default     = "kafka"
}

variable "create_namespace" {
  description = "Creates the namespace if it is missing. It is never deleted."
  type        = bool
  default     = true
}

variable "image_repository" {
  description = "Where you have pushed the image, without the tag."
  type        = string
}

variable "image_tag" {
  description = "The version of the chart by default. A new tag restarts the nodes, one at a time."
  type        = string
  default     = null
}

variable "cluster_spec" {
  description = "The whole spec of the Kafka. By default that of the chart: three nodes with TLS, SCRAM and ACLs."
  type        = any
  default     = null

  validation {
    condition     = var.cluster_spec == null || can([var.cluster_spec.nodePools[0], var.cluster_spec.listeners[0]])
    error_message = "The spec replaces that of the chart, so it needs nodePools and listeners."
  }
}

variable "values" {
  description = "Further values of the chart, such as operator, podMonitor or cluster.enabled. The other variables come first."
  type        = any
  default     = {}
}

variable "timeout_seconds" {
  description = "How long to wait for the pods of the operator."
  type        = number
  default     = 600
}
