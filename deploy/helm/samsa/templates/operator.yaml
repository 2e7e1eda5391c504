apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}-operator
  namespace: {{ .Release.Namespace }}
  labels: {{- include "samsa.labels" . | nindent 4 }}
spec:
  replicas: {{ .Values.operator.replicas }}
  selector:
    matchLabels: {{- include "samsa.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "samsa.selector" . | nindent 8 }}
      annotations: {{- toYaml .Values.operator.podAnnotations | nindent 8 }}
    spec:
      serviceAccountName: {{ .Release.Name }}-operator
      imagePullSecrets: {{- toYaml .Values.image.pullSecrets | nindent 8 }}
      nodeSelector: {{- toYaml .Values.operator.nodeSelector | nindent 8 }}
      tolerations: {{- toYaml .Values.operator.tolerations | nindent 8 }}
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "samsa.selector" . | nindent 14 }}
      containers:
        - name: operator
          image: {{ include "samsa.image" . | quote }}
          command: [samsa-operator]
          args:
            - --image={{ include "samsa.image" . }}
            - --lease={{ .Release.Name }}-operator
            {{- range splitList " " (include "samsa.namespaces" .) }}
            - --namespace={{ . }}
            {{- end }}
          ports:
            - { name: http, containerPort: 8080 }
          readinessProbe:
            httpGet: { path: /health, port: http }
            periodSeconds: 5
            timeoutSeconds: 5
          livenessProbe:
            httpGet: { path: /health, port: http }
            timeoutSeconds: 5
            failureThreshold: 6
          resources: {{- toYaml .Values.operator.resources | nindent 12 }}
          securityContext:
            runAsNonRoot: true
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
            seccompProfile: { type: RuntimeDefault }
