# Deploys the chart in ../helm/samsa. The guide is docs/operate/terraform.md.
locals {
  chart    = "${path.module}/../helm/samsa"
  defaults = yamldecode(file("${local.chart}/values.yaml"))

  # Helm merges maps. A null removes each default that the given spec does not have.
  without_defaults = { for key in keys(local.defaults.cluster.spec) : key => null }

  values = compact([
    yamlencode(var.values),
    yamlencode({ image = { repository = var.image_repository } }),
    var.image_tag == null ? "" : yamlencode({ image = { tag = var.image_tag } }),
    var.cluster_spec == null ? "" : yamlencode({
      cluster = { spec = merge(local.without_defaults, var.cluster_spec) }
    }),
  ])

  has_cluster = try(var.values.cluster.enabled, local.defaults.cluster.enabled)
  listeners = try(
    var.cluster_spec.listeners,
    var.values.cluster.spec.listeners,
    local.defaults.cluster.spec.listeners,
  )
}

resource "helm_release" "samsa" {
  name             = var.name
  namespace        = var.namespace
  create_namespace = var.create_namespace
  chart            = local.chart
  version          = yamldecode(file("${local.chart}/Chart.yaml")).version
  values           = local.values
  timeout          = var.timeout_seconds

  lifecycle {
    precondition {
      condition     = var.cluster_spec == null || !can(var.values.cluster.spec)
      error_message = "Give either cluster_spec or values.cluster.spec. The first would remove fields of the second, such as authorization."
    }
    precondition {
      condition     = var.cluster_spec == null || local.has_cluster
      error_message = "cluster_spec has no effect while values.cluster.enabled is false."
    }
  }
}
