{{- if .Values.backup.enabled }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ .Values.name }}-backups
  labels: {{ include "confman.labels" . }}
  annotations: { helm.sh/resource-policy: keep, argocd.argoproj.io/sync-options: 'Prune=false,Delete=false' }
spec: {{- include "confman.claim" .Values.backup | nindent 2 }}
---
{{- /* A Job's pod is immutable, so the Job gets another name when the pod changes. */}}
{{- $binder := include "confman.claimBinder" . }}
apiVersion: batch/v1
kind: Job
metadata: { name: {{ .Values.name }}-claim-{{ sha256sum $binder | trunc 8 }}, labels: {{ include "confman.labels" . }} }
spec:
  template: {{- $binder | nindent 4 }}
---
apiVersion: batch/v1
kind: CronJob
metadata: { name: {{ .Values.name }}-backup, labels: {{ include "confman.labels" . }} }
spec:
  schedule: {{ quote .Values.backup.schedule }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 4
      activeDeadlineSeconds: 7200
      template:
        {{- include "confman.jobPod" (dict "root" . "role" "backup" "container" "backup" "persistent" true) | nindent 8 }}
              args: [backup, /backups, --keep, {{ int .Values.backup.keep | quote }}]
              env:
                - { name: CONFMAN_ENDPOINT, value: 'https://{{ .Values.name }}:6100' }
                - { name: CONFMAN_CA, value: /etc/confman/ca.crt }
                - { name: CONFMAN_KEY_FILE, value: /etc/confman/backup-key }
                - { name: XDG_STATE_HOME, value: /tmp }
              volumeMounts:
                - { name: backups, mountPath: /backups }
                - { name: secrets, mountPath: /etc/confman, readOnly: true }
                - { name: tmp, mountPath: /tmp }
          volumes:
            - { name: backups, persistentVolumeClaim: { claimName: {{ .Values.name }}-backups } }
            - { name: tmp, emptyDir: {} }
            - name: secrets
              projected:
                defaultMode: 0440
                sources:
                  - secret: { name: {{ include "confman.tlsSecret" . }}, items: [{ key: ca.crt, path: ca.crt }] }
                  - secret: { name: {{ quote .Values.backup.existingSecret }}, items: [{ key: backup-key, path: backup-key }] }
{{- end }}
