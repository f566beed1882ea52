# Nodes without persistent volumes, on a log in PostgreSQL or etcd. The steps: docs/operating/external-log.md#kubernetes
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
labels:
  - pairs: { app.kubernetes.io/name: confman }
# Services, disruption budget and secrets are those of the StatefulSet, which the Deployment replaces.
resources: [../kubernetes, nodes.yaml]
patches:
  - patch: |-
      $patch: delete
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: { name: confman }
images:
  - { name: confman, newName: confman, newTag: 0.10.0 }
