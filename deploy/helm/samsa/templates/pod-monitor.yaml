{{- if .Values.podMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ .Release.Name }}
  namespace: {{ .Release.Namespace }}
  labels: {{- merge (include "samsa.labels" . | fromYaml) .Values.podMonitor.labels | toYaml | nindent 4 }}
spec:
  namespaceSelector:
    matchNames: {{ append (splitList " " (include "samsa.namespaces" .)) .Release.Namespace | uniq | toJson }}
  selector:
    matchLabels:
      app.kubernetes.io/name: samsa
  podTargetLabels: [samsa.io/cluster]
  podMetricsEndpoints:
    - port: http
{{- end }}
