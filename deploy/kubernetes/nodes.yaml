apiVersion: apps/v1
kind: StatefulSet
metadata: { name: confman }
spec:
  serviceName: confman-nodes
  replicas: 3
  # A cluster forms only when all of its nodes have met. One after the other, the first would wait for ever.
  podManagementPolicy: Parallel
  updateStrategy: { type: RollingUpdate }
  selector: { matchLabels: { app.kubernetes.io/name: confman } }
  # A volume outlives its pod and its set: a node must never come back under its name without its data.
  persistentVolumeClaimRetentionPolicy: { whenDeleted: Retain, whenScaled: Retain }
  volumeClaimTemplates:
    - metadata: { name: data }
      # Block storage of the cluster's default class. Never NFS: it keeps neither locks nor order.
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 20Gi } } }
  template:
    metadata: { labels: { app.kubernetes.io/name: confman } }
    spec:
      terminationGracePeriodSeconds: 30
      # Nodes fetch the API server's signing keys with this token, to verify workload tokens. The account needs no role.
      automountServiceAccountToken: true
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      # Only a preference, because a requirement would exclude machines without a zone.
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: { matchLabels: { app.kubernetes.io/name: confman } }
      # Two nodes on one machine would be lost together.
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector: { matchLabels: { app.kubernetes.io/name: confman } }
      containers:
        - name: confman
          image: confman
          # The first three form the cluster. A pod that comes later joins it, once `confman members add` has said that it may.
          command: [tini, --, sh, -c]
          args:
            - |
              case $CONFMAN_ID in
                confman-[012])
                  export CONFMAN_INITIAL_CLUSTER=confman-0=confman-0.$NODES_DOMAIN:6101,confman-1=confman-1.$NODES_DOMAIN:6101,confman-2=confman-2.$NODES_DOMAIN:6101 ;;
                *) export CONFMAN_JOIN=https://confman:6100 ;;
              esac
              # `::` covers both address families, but a kernel without IPv6 refuses it.
              case $POD_IPS in *:*) any='[::]' ;; *) any=0.0.0.0 ;; esac
              export CONFMAN_LISTEN="${CONFMAN_LISTEN:-$any:6100}" CONFMAN_PEER_LISTEN="${CONFMAN_PEER_LISTEN:-$any:6101}"
              export CONFMAN_HEALTH_LISTEN="${CONFMAN_HEALTH_LISTEN:-$any:6102}"
              # This file exists only while the cluster secret is rotated.
              accepted=/etc/confman/cluster-secret-accepted
              if [ -s "$accepted" ]; then export CONFMAN_CLUSTER_SECRET_ACCEPTED_FILE="$accepted"; fi
              # This file exists only with encryption at rest.
              keys=/etc/confman/encryption-keys
              if [ -s "$keys" ]; then export CONFMAN_ENCRYPTION_KEY_FILE="$keys"; fi
              exec confman node
          env:
            - { name: CONFMAN_ID, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - { name: POD_NAMESPACE, valueFrom: { fieldRef: { fieldPath: metadata.namespace } } }
            - { name: NODES_DOMAIN, value: 'confman-nodes.$(POD_NAMESPACE).svc' }
            - { name: POD_IPS, valueFrom: { fieldRef: { fieldPath: status.podIPs } } }
            # The names of the pods in DNS: they outlive a pod, its address does not.
            - { name: CONFMAN_ADVERTISE_URL, value: 'https://$(CONFMAN_ID).$(NODES_DOMAIN):6100' }
            - { name: CONFMAN_ADVERTISE_PEER, value: '$(CONFMAN_ID).$(NODES_DOMAIN):6101' }
            # Where browsers reach the console: by `kubectl port-forward service/confman 6100`, until there is another way in.
            - { name: CONFMAN_PUBLIC_URL, value: 'https://localhost:6100' }
            - { name: CONFMAN_CLUSTER_SECRET_FILE, value: /etc/confman/cluster-secret }
            - { name: CONFMAN_ADMIN_KEY_FILE, value: /etc/confman/admin-key }
            - { name: CONFMAN_TLS_CERT, value: /etc/confman/tls.crt }
            - { name: CONFMAN_TLS_KEY, value: /etc/confman/tls.key }
            - { name: CONFMAN_PEER_TLS_CERT, value: /etc/confman/tls.crt }
            - { name: CONFMAN_PEER_TLS_KEY, value: /etc/confman/tls.key }
            - { name: CONFMAN_PEER_TLS_CA, value: /etc/confman/ca.crt }
            # The CLI saves its version token there. The root file system is read-only.
            - { name: XDG_STATE_HOME, value: /tmp }
          ports:
            - { name: api, containerPort: 6100 }
            - { name: peers, containerPort: 6101 }
            # Probes have their own port, so that they do not wait behind the TLS handshakes of clients.
            - { name: health, containerPort: 6102 }
          # An update continues only when the new pod has caught up. A pod may wait a day for that, or for an operator, before it is restarted.
          startupProbe: { httpGet: { path: /health/ready, port: health }, periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 43200 }
          # Whether the process answers. Readiness is no ground to kill it: without a quorum no node is ready, and none would survive.
          livenessProbe: { httpGet: { path: /health, port: health }, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6 }
          # Once started, a pod stays in the service while it can serve reads: also without a quorum, or with a full disk.
          readinessProbe: { httpGet: { path: /health/readable, port: health }, periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 2 }
          # The service has forgotten the pod before its port closes.
          lifecycle: { preStop: { exec: { command: [sleep, '5'] } } }
          resources:
            requests: { cpu: 250m, memory: 640Mi }
            limits: { memory: 2Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /var/lib/confman }
            - { name: secrets, mountPath: /etc/confman, readOnly: true }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - { name: secrets, secret: { secretName: confman, defaultMode: 0440 } }
        - { name: tmp, emptyDir: {} }
