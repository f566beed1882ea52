# docs/operating/helm.md has the steps.

# Name of the workload and its Service. The certificate of make-secrets.sh covers only "confman".
name: confman

image:
  repository: confman
  # By default the chart's appVersion.
  tag: ''
  pullSecrets: []

# On embedded Raft, change this only as "Scale up" and "Scale down" in docs/operating/deployment.md say.
replicas: 3

# Secret with the keys cluster-secret, admin-key, tls.crt, tls.key and ca.crt. The chart creates no secret.
existingSecret: confman
# Secret with tls.crt, tls.key and ca.crt, such as one of cert-manager, if they are not in existingSecret.
tlsSecret: ''

encryption:
  # Secret with the key encryption-keys. With it, a pod does not start without its keys.
  existingSecret: ''

externalLog:
  # Secret with the keys url and password, and the files that the URL names in /etc/confman-log. With it, pods have no volumes.
  existingSecret: ''
  # Names pods through the headless Service, where DNS has no names such as 10-1-2-3.NAMESPACE.pod. A change replaces all pods at once.
  statefulSet: false

# Where browsers reach the console. The default fits `kubectl port-forward service/confman 6100`.
publicUrl: https://localhost:6100

service:
  # For the Service that clients use, such as the BackendConfig of a GKE Ingress.
  annotations: {}

# Issuers of workload tokens, as in docs/operating/workload-identity.md.
trustedIssuers: []

# Further settings of the nodes, as variables of the container: docs/reference/settings.md. They replace the chart's of the same name.
extraEnv: []

# Kubernetes refuses to change these after the installation. To grow a volume, edit its claim.
storage:
  size: 20Gi
  # Block storage, never NFS. By default the cluster's default class.
  className: ''

resources:
  requests: { cpu: 250m, memory: 640Mi }
  limits: { memory: 2Gi }

# Lets all pods run on one machine, as on kind or minikube.
singleMachine: false
nodeSelector: {}
tolerations: []
podAnnotations: {}
# For the nodes, in addition to the rule of one voter per machine.
affinity: {}
# These replace the default, which prefers different zones for voters, and different machines on an external log.
# Without a labelSelector, a constraint selects the nodes.
topologySpreadConstraints: []

# The next six apply to the pods of Jobs too.
podLabels: {}
priorityClassName: ''
# An account that exists before the installation. It needs no role.
serviceAccountName: ''
# Sets runAsUser, runAsGroup and fsGroup to 10001. Turn it off where the platform assigns them, as OpenShift does.
fixedIds: true
# Fields for pods and for containers. Each replaces the chart's field of that name; those meet the `restricted` level.
podSecurityContext: {}
securityContext: {}

# jobs.podAnnotations and jobs.podLabels replace podAnnotations and podLabels in the pods of all Jobs, even if they are {}.
# Without them, all Jobs get podLabels, and the upgrade check gets podAnnotations too.
jobs: {}

# With false, all pods can return to the previous release until you run `confman finalize-upgrade`: docs/operating/upgrades.md#finalize.
autoFinalize: true
# Refuses to take down a pod of a StatefulSet while another is not ready. A NetworkPolicy has to let the pod with the label
# app.kubernetes.io/name: confman-upgrade-check reach DNS and the nodes' port 6100.
upgradeCheck: true
# With OnDelete, a StatefulSet replaces only the pods that you delete, and the check is skipped.
updateStrategy: RollingUpdate

disruptionBudget:
  enabled: true
  maxUnavailable: 1

backup:
  enabled: false
  # Secret with a backup-only API key under backup-key.
  existingSecret: confman-backup
  schedule: 0 */6 * * *
  keep: 28
  # Room for one more backup than `keep`, on storage that does not fail together with the nodes' volumes.
  size: 50Gi
  className: ''

# Resources of the Prometheus Operator: a ServiceMonitor, and the alerts as a PrometheusRule.
monitoring:
  enabled: false
  # Secret with a viewer's API key under key.
  existingSecret: confman-metrics
  # Labels by which your Prometheus selects both.
  labels: {}
  # Put in front of each alert's runbook_url, such as https://git.example.com/confman/blob/main/
  runbookBase: ''
