apiVersion: v1
kind: Service
metadata:
  name: {{ .Values.name }}-nodes
  labels: { app.kubernetes.io/name: {{ .Values.name }}, app.kubernetes.io/component: nodes }
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{ include "confman.labels" . }}
  ports:
    - { name: api, port: 6100, targetPort: api }
    - { name: peers, port: 6101, targetPort: peers }
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Values.name }}
  labels: {{ include "confman.labels" . }}
  {{- with (.Values.service | default dict).annotations }}
  annotations: {{ toJson . }}
  {{- end }}
spec:
  selector: {{ include "confman.labels" . }}
  ports:
    - { name: api, port: 6100, targetPort: api }
{{- if .Values.disruptionBudget.enabled }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: {{ .Values.name }}, labels: {{ include "confman.labels" . }} }
spec:
  maxUnavailable: {{ .Values.disruptionBudget.maxUnavailable }}
  selector: { matchLabels: {{ include "confman.labels" . }} }
{{- end }}
