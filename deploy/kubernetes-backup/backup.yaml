apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: confman-backups
  # Argo CD and Flux would otherwise delete all backups when this file leaves git.
  annotations: { argocd.argoproj.io/sync-options: 'Prune=false,Delete=false', kustomize.toolkit.fluxcd.io/prune: disabled }
# Needs room for one more backup than --keep. Choose storage that does not fail together with the nodes' volumes.
spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 50Gi } } }
---
apiVersion: batch/v1
kind: CronJob
metadata: { name: confman-backup }
spec:
  schedule: '0 */6 * * *'
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 4
      activeDeadlineSeconds: 7200
      template:
        # The label differs from that of the nodes, so that their services do not select this pod.
        metadata: { labels: { app.kubernetes.io/name: confman-backup } }
        spec:
          restartPolicy: Never
          automountServiceAccountToken: false
          enableServiceLinks: false
          securityContext:
            runAsNonRoot: true
            runAsUser: 10001
            runAsGroup: 10001
            fsGroup: 10001
            fsGroupChangePolicy: OnRootMismatch
            seccompProfile: { type: RuntimeDefault }
          containers:
            - name: backup
              image: confman
              args: [backup, /backups, --keep, '28']
              env:
                - { name: CONFMAN_ENDPOINT, value: 'https://confman:6100' }
                - { name: CONFMAN_CA, value: /etc/confman/ca.crt }
                - { name: CONFMAN_KEY_FILE, value: /etc/confman/backup-key }
                - { name: XDG_STATE_HOME, value: /tmp }
              resources:
                requests: { cpu: 100m, memory: 128Mi }
                limits: { memory: 512Mi }
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: { drop: [ALL] }
              volumeMounts:
                - { name: backups, mountPath: /backups }
                - { name: secrets, mountPath: /etc/confman, readOnly: true }
                - { name: tmp, mountPath: /tmp }
          volumes:
            - { name: backups, persistentVolumeClaim: { claimName: confman-backups } }
            - { name: tmp, emptyDir: {} }
            - name: secrets
              projected:
                defaultMode: 0440
                sources:
                  - secret: { name: confman, items: [{ key: ca.crt, path: ca.crt }] }
                  - secret: { name: confman-backup, items: [{ key: backup-key, path: backup-key }] }
