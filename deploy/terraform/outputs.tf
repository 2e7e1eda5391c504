output "name" {
  description = "The name of the Kafka, for the label samsa.io/cluster of topics, users and connectors."
  value       = helm_release.samsa.name
}

output "namespace" {
  description = "The namespace of the operator and the cluster."
  value       = helm_release.samsa.namespace
}

output "bootstrap_servers" {
  description = "host:port for each listener, by its name."
  value = {
    for listener in local.listeners : listener.name => format(
      "%s:%d",
      try(
        listener.configuration.bootstrapHost,
        "${helm_release.samsa.name}-kafka-bootstrap.${helm_release.samsa.namespace}.svc",
      ),
      listener.port,
    ) if local.has_cluster
  }
}

output "ca_secret" {
  description = "The Secret whose ca.crt clients must trust."
  value       = local.has_cluster ? "${helm_release.samsa.name}-cluster-ca-cert" : null
}
