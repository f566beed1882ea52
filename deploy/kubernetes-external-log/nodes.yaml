apiVersion: apps/v1
kind: Deployment
metadata: { name: confman }
spec:
  replicas: 3
  # A pod stops only after its replacement has caught up with the log.
  strategy: { type: RollingUpdate, rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } }
  selector: { matchLabels: { app.kubernetes.io/name: confman } }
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
        seccompProfile: { type: RuntimeDefault }
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: { matchLabels: { app.kubernetes.io/name: confman } }
      containers:
        - name: confman
          image: confman
          # Nodes advertise the DNS name of their IP address, which a wildcard certificate can cover.
          command: [tini, --, sh, -c]
          args:
            - |
              host=`echo "$POD_IP" | sed 's/[.:]/-/g'`.$POD_NAMESPACE.pod
              export CONFMAN_ADVERTISE_URL="${CONFMAN_ADVERTISE_URL:-https://$host:6100}" CONFMAN_ADVERTISE_PEER="${CONFMAN_ADVERTISE_PEER:-$host:6101}"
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
            - { name: POD_IP, valueFrom: { fieldRef: { fieldPath: status.podIP } } }
            - { name: POD_NAMESPACE, valueFrom: { fieldRef: { fieldPath: metadata.namespace } } }
            - { name: CONFMAN_ID, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - { name: CONFMAN_LOG, valueFrom: { secretKeyRef: { name: confman-log, key: url } } }
            - { name: CONFMAN_LOG_PASSWORD_FILE, value: /etc/confman-log/password }
            - { name: POD_IPS, valueFrom: { fieldRef: { fieldPath: status.podIPs } } }
            # Where browsers reach the console: by `kubectl port-forward service/confman 6100`, until there is an ingress.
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
          startupProbe: { httpGet: { path: /health/ready, port: health }, periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 43200 }
          livenessProbe: { httpGet: { path: /health, port: health }, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6 }
          # Pods stay in the Service and serve reads while the store is down.
          readinessProbe: { httpGet: { path: /health/readable, port: health }, periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 2 }
          # The Service has dropped the pod before its port closes.
          lifecycle: { preStop: { exec: { command: [sleep, '5'] } } }
          resources:
            requests: { cpu: 250m, memory: 640Mi, ephemeral-storage: 2Gi }
            limits: { memory: 2Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /var/lib/confman }
            - { name: secrets, mountPath: /etc/confman, readOnly: true }
            - { name: log, mountPath: /etc/confman-log, readOnly: true }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - { name: data, emptyDir: {} }
        - { name: secrets, secret: { secretName: confman, defaultMode: 0440 } }
        - { name: log, secret: { secretName: confman-log, defaultMode: 0440 } }
        - { name: tmp, emptyDir: {} }
