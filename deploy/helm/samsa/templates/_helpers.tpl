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

{{/*
Fails for a field of .value that .schema lacks. The API server would drop it without an error, and a
misspelt authentication would leave its listener open. The API server checks all else.
*/}}
{{- define "samsa.rejectUnknownFields" -}}
{{- if and .schema.items (kindIs "slice" .value) }}
  {{- range $at, $item := .value }}
    {{- include "samsa.rejectUnknownFields" (dict "value" $item "schema" $.schema.items "path" (printf "%s[%d]" $.path $at)) }}
  {{- end }}
{{- else if and .schema.properties (kindIs "map" .value) }}
  {{- range $key, $member := .value }}
    {{- $path := printf "%s.%s" $.path $key }}
    {{- if not (hasKey $.schema.properties $key) }}
      {{- fail (printf "%s is unknown. The fields there are %s" $path (keys $.schema.properties | sortAlpha | join ", ")) }}
    {{- end }}
    {{- include "samsa.rejectUnknownFields" (dict "value" $member "schema" (get $.schema.properties $key) "path" $path) }}
  {{- end }}
{{- end }}
{{- end }}
