# Three nodes: sh make-secrets.sh && kubectl apply -k .
# docs/operating/deployment.md says what an update, a lost volume and another number of nodes take.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
labels:
  - pairs: { app.kubernetes.io/name: confman }
resources: [nodes.yaml, services.yaml, disruption.yaml]
images:
  - { name: confman, newName: confman, newTag: 0.10.0 }
secretGenerator:
  - name: confman
    # For encryption at rest, run make-secrets.sh with --encryption, and add secrets/encryption-keys.
    files: [secrets/cluster-secret, secrets/admin-key, secrets/tls.crt, secrets/tls.key, secrets/ca.crt]
# One name whatever is in it: certificates that are renewed are read again by running nodes.
generatorOptions: { disableNameSuffixHash: true }
