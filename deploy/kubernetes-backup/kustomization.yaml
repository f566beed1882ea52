# Scheduled backups of the cluster in the same namespace: docs/operating/backup.md#scheduled-backups
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [backup.yaml]
images:
  - { name: confman, newName: confman, newTag: 0.10.0 }
