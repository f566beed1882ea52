{{- if .Values.monitoring.enabled }}
{{- $name := .Values.name }}
{{- $labels := merge (dict "app.kubernetes.io/name" $name) (.Values.monitoring.labels | default dict) }}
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
{{- /* alerts.yaml is a copy of deploy/prometheus/alerts.yaml, because Flux drops symbolic links. */}}
{{- $rules := .Files.Get "alerts.yaml" | required "alerts.yaml is missing from the chart" | fromYaml }}
{{- /* A rule sees all series of its Prometheus, so each selector is restricted to this release. Aggregations drop labels, so each alert gets both. */}}
{{- $scoped := printf "${1}{namespace=%q,job=%q}" .Release.Namespace $name }}
{{- range $rules.groups }}{{ range .rules }}
{{- $expr := regexReplaceAll `\b(confman_\w+|up)\b` (replace `{job="confman"}` "" .expr) $scoped }}
{{- $_ := set . "expr" (replace "}{" "," $expr) }}
{{- $_ := merge .labels (dict "namespace" $.Release.Namespace "job" $name) }}
{{- $_ := set .annotations "runbook_url" (print $.Values.monitoring.runbookBase .annotations.runbook_url) }}
{{- end }}{{ end }}
spec: {{- toYaml $rules | nindent 2 }}
{{- end }}
