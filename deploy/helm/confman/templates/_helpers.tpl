{{- define "confman.labels" -}}
{ app.kubernetes.io/name: {{ .Values.name }} }
{{- end }}

{{- define "confman.image" -}}
{{ printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) | quote }}
{{- end }}

{{- define "confman.tlsSecret" -}}
{{ .Values.tlsSecret | default .Values.existingSecret | quote }}
{{- end }}

{{/* Labels of a pod. Called with its app.kubernetes.io/name and the user's labels. */}}
{{- define "confman.podLabels" -}}
{{- if hasKey (last . | default dict) "app.kubernetes.io/name" }}
{{- fail "podLabels: the Services select pods by app.kubernetes.io/name; set name instead" }}
{{- end }}
{{- include "confman.override" (list (dict "app.kubernetes.io/name" (first .)) (last .)) }}
{{- end }}

{{/*
Called with default fields and those that replace them. Such defaults are not in values.yaml, which `helm upgrade --reuse-values` takes
from the earlier chart.
*/}}
{{- define "confman.override" -}}
{{- $fields := first . }}
{{- range $name, $value := last . }}{{ $_ := set $fields $name $value }}{{ end }}
{{- toJson $fields }}
{{- end }}

{{- define "confman.kind" -}}
{{ if and .Values.externalLog.existingSecret (not .Values.externalLog.statefulSet) }}Deployment{{ else }}StatefulSet{{ end }}
{{- end }}

{{/* Where the nodes run. */}}
{{- define "confman.placement" -}}
{{- $log := ne .Values.externalLog.existingSecret "" }}
{{- $selector := dict "matchLabels" (dict "app.kubernetes.io/name" .Values.name) }}
{{- $key := ternary "kubernetes.io/hostname" "topology.kubernetes.io/zone" $log -}}
topologySpreadConstraints:
{{- range .Values.topologySpreadConstraints | default (list (dict "maxSkew" 1 "topologyKey" $key "whenUnsatisfiable" "ScheduleAnyway")) }}
  - {{ include "confman.override" (list (dict "labelSelector" $selector) .) }}
{{- end }}
{{- $affinity := deepCopy (.Values.affinity | default dict) }}
{{- if not (or $log .Values.singleMachine) }}
{{- $anti := $affinity.podAntiAffinity | default dict }}
{{- $required := "requiredDuringSchedulingIgnoredDuringExecution" }}
{{- $terms := append (get $anti $required | default list) (dict "topologyKey" "kubernetes.io/hostname" "labelSelector" $selector) }}
{{- $_ := set $affinity "podAntiAffinity" (set $anti $required $terms) }}
{{- end }}
{{- with $affinity }}
affinity: {{ toJson . }}
{{- end }}
{{- end }}

{{/* Fields of every pod. Called with the root and whether the pod has a persistent volume. */}}
{{- define "confman.pod" -}}
enableServiceLinks: false
{{- $context := dict "runAsNonRoot" true "seccompProfile" (dict "type" "RuntimeDefault") }}
{{- if ne (toString .root.Values.fixedIds) "false" }}
{{- $context = merge $context (dict "runAsUser" 10001 "runAsGroup" 10001 "fsGroup" 10001) }}
{{- end }}
{{- if .persistent }}{{ $_ := set $context "fsGroupChangePolicy" "OnRootMismatch" }}{{ end }}
securityContext: {{ include "confman.override" (list $context .root.Values.podSecurityContext) }}
{{- with .root.Values.serviceAccountName }}
serviceAccountName: {{ quote . }}
{{- end }}
{{- with .root.Values.priorityClassName }}
priorityClassName: {{ quote . }}
{{- end }}
{{- with .root.Values.image.pullSecrets }}
imagePullSecrets: {{ toJson . }}
{{- end }}
{{- with .root.Values.nodeSelector }}
nodeSelector: {{ toJson . }}
{{- end }}
{{- with .root.Values.tolerations }}
tolerations: {{ toJson . }}
{{- end }}
{{- end }}

{{- define "confman.containerSecurity" -}}
{{- $context := dict "allowPrivilegeEscalation" false "readOnlyRootFilesystem" true "capabilities" (dict "drop" (list "ALL")) }}
{{- include "confman.override" (list $context .Values.securityContext) }}
{{- end }}

{{- define "confman.claim" -}}
accessModes: [ReadWriteOnce]
resources: { requests: { storage: {{ .size | quote }} } }
{{- with .className }}
storageClassName: {{ quote . }}
{{- end }}
{{- end }}

{{/*
The pod template of every Job, up to the shared fields of its container. The caller appends the container's other fields, and the volumes.
Called with root, role (the end of its name label), container (a name), persistent, and the annotations that jobs.podAnnotations replaces.
*/}}
{{- define "confman.jobPod" -}}
{{- $values := .root.Values }}
{{- $jobs := $values.jobs | default dict -}}
metadata:
  labels: {{ include "confman.podLabels" (list (print $values.name "-" .role) (dig "podLabels" $values.podLabels $jobs)) }}
  {{- with dig "podAnnotations" .annotations $jobs }}
  annotations: {{ toJson . }}
  {{- end }}
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  {{- include "confman.pod" . | nindent 2 }}
  containers:
    - name: {{ .container }}
      image: {{ include "confman.image" .root }}
      resources:
        requests: { cpu: 100m, memory: 128Mi }
        limits: { memory: 512Mi }
      securityContext: {{ include "confman.containerSecurity" .root }}
{{- end }}

{{/*
A pod that only names the backup claim. `helm --wait` needs the claim bound, and a WaitForFirstConsumer class binds it only for a pod.
It mounts nothing, so it does not wait for a running backup.
*/}}
{{- define "confman.claimBinder" -}}
{{ include "confman.jobPod" (dict "root" . "role" "backup" "container" "bind" "persistent" true) }}
      command: ['true']
  volumes:
    - { name: backups, persistentVolumeClaim: { claimName: {{ .Values.name }}-backups } }
{{- end }}
