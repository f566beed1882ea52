{{- if .Values.monitoring.enabled }}
{{- $name := .Values.name }}
{{- $labels := merge (dict "app.kubernetes.io/name" $name) .Values.monitoring.labels }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata: { name: {{ $name }}, labels: {{ toJson $labels }} }
spec:
  # The headless Service also lists the pods that are not ready.
  selector: { matchLabels: { app.kubernetes.io/name: {{ $name }}, app.kubernetes.io/component: nodes } }
  jobLabel: app.kubernetes.io/name
  endpoints:
    - port: api
      scheme: https
      tlsConfig:
        serverName: {{ $name }}
        ca: { secret: { name: {{ include "confman.tlsSecret" . }}, key: ca.crt } }
      authorization: { credentials: { name: {{ quote .Values.monitoring.existingSecret }}, key: key } }
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata: { name: {{ $name }}, labels: {{ toJson $labels }} }
{{- $rules := .Files.Get "alerts.yaml" | replace "job=\"confman\"" (printf "job=%q" $name) | fromYaml }}
{{- range $rules.groups }}{{ range .rules }}
{{- $_ := set .annotations "runbook_url" (print $.Values.monitoring.runbookBase .annotations.runbook_url) }}
{{- end }}{{ end }}
spec: {{- toYaml $rules | nindent 2 }}
{{- end }}
