{{- define "confman.labels" -}}
{ app.kubernetes.io/name: {{ .Values.name }} }
{{- end }}

{{- define "confman.image" -}}
{{ printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) | quote }}
{{- end }}

{{- define "confman.tlsSecret" -}}
{{ .Values.tlsSecret | default .Values.existingSecret | quote }}
{{- end }}

{{/* Fields of every pod. Called with the root and whether the pod has a persistent volume. */}}
{{- define "confman.pod" -}}
enableServiceLinks: false
securityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  {{- if .persistent }}
  fsGroupChangePolicy: OnRootMismatch
  {{- end }}
  seccompProfile: { type: RuntimeDefault }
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
{ allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: [ALL] } }
{{- end }}

{{- define "confman.claim" -}}
accessModes: [ReadWriteOnce]
resources: { requests: { storage: {{ .size | quote }} } }
{{- with .className }}
storageClassName: {{ quote . }}
{{- end }}
{{- end }}

{{/*
A pod that only names the backup claim. `helm --wait` needs the claim bound, and a WaitForFirstConsumer class binds it only for a pod.
It mounts nothing, so it does not wait for a running backup.
*/}}
{{- define "confman.claimBinder" -}}
metadata: { labels: { app.kubernetes.io/name: {{ .Values.name }}-backup } }
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  {{- include "confman.pod" (dict "root" . "persistent" true) | nindent 2 }}
  containers:
    - name: bind
      image: {{ include "confman.image" . }}
      command: ['true']
      resources:
        requests: { cpu: 100m, memory: 128Mi }
        limits: { memory: 512Mi }
      securityContext: {{ include "confman.containerSecurity" . }}
  volumes:
    - { name: backups, persistentVolumeClaim: { claimName: {{ .Values.name }}-backups } }
{{- end }}
