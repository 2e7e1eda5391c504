{{- define "samsa.image" -}}
{{ required "Set image.repository to the place where you have pushed the image" .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
{{- end }}

{{- define "samsa.selector" -}}
app.kubernetes.io/name: samsa
app.kubernetes.io/instance: {{ .Release.Name }}
app.kubernetes.io/component: operator
{{- end }}

{{- define "samsa.labels" -}}
app.kubernetes.io/instance: {{ .Release.Name }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end }}

{{/* The watched namespaces, separated by spaces. */}}
{{- define "samsa.namespaces" -}}
{{- $own := ternary (list .Release.Namespace) list (or .Values.cluster.enabled (empty .Values.operator.namespaces)) -}}
{{ concat $own .Values.operator.namespaces | uniq | join " " }}
{{- end }}
