{{- if .Values.cluster.enabled }}
{{- $version := first (.Files.Get "crds/kafka.yaml" | fromYaml).spec.versions }}
{{- include "samsa.rejectUnknownFields" (dict "value" .Values.cluster.spec "schema" $version.schema.openAPIV3Schema.properties.spec "path" "cluster.spec") }}
apiVersion: kafka.samsa.io/v1beta1
kind: Kafka
metadata:
  name: {{ .Release.Name }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "samsa.labels" . | nindent 4 }}
{{- /* With the image in the resource, an upgrade has a new generation, and `kubectl wait` does not accept the old condition. */}}
spec: {{- merge (deepCopy .Values.cluster.spec) (dict "image" (include "samsa.image" .)) | toYaml | nindent 2 }}
{{- end }}
