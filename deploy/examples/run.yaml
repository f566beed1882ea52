# An unchanged image under `confman run`, which an init container provides: docs/guides/kubernetes.md
apiVersion: v1
kind: ServiceAccount
metadata: { name: web }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: web }
spec:
  replicas: 4
  selector: { matchLabels: { app.kubernetes.io/name: web } }
  template:
    metadata: { labels: { app.kubernetes.io/name: web } }
    spec:
      # The preStop pause, a last health check, --grace and the final reports.
      terminationGracePeriodSeconds: 30
      serviceAccountName: web
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        fsGroup: 10001
        seccompProfile: { type: RuntimeDefault }
      initContainers:
        - name: confman
          image: confman:0.10.0
          command: [cp, -R, /confman/., /copy/]
          resources: { requests: { cpu: 10m, memory: 32Mi }, limits: { memory: 256Mi } }
          securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: [ALL] } }
          volumeMounts: [{ name: confman, mountPath: /copy }]
      containers:
        - name: web
          image: web
          command: [
              /confman/bin/tini,
              --,
              /confman/bin/confman,
              run,
              -n,
              shop/prod,
              --service,
              web,
              --fallback,
              --health-http,
              'http://127.0.0.1:8080/health',
              --liveness,
              '[$(POD_IP)]:8501',
              # The readiness probe's period, and the time that your Service or ingress takes to follow it.
              --drain,
              5s,
              # The image's STOPSIGNAL, if it has one.
              --stop-signal,
              TERM,
              --,
            ]
          # The image's own command.
          args: [/app/server]
          env:
            # Probes go to this address, which may be IPv4 or IPv6.
            - { name: POD_IP, valueFrom: { fieldRef: { fieldPath: status.podIP } } }
            - { name: CONFMAN_ENDPOINT, value: 'https://confman.confman.svc:6100' }
            - { name: CONFMAN_CA, value: /var/run/confman/ca.crt }
            - { name: CONFMAN_TOKEN_FILE, value: /var/run/confman/token }
            - { name: XDG_STATE_HOME, value: /state }
          ports: [{ name: http, containerPort: 8080 }, { name: confman, containerPort: 8501 }]
          # Liveness goes to `run`, so that a restart with new values is no failure.
          startupProbe: { httpGet: { port: confman }, periodSeconds: 1, failureThreshold: 30 }
          livenessProbe: { httpGet: { port: confman }, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 3 }
          # Readiness goes to `run` too, so that it fails before a restart.
          readinessProbe: { httpGet: { port: confman, path: /ready }, periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 1 }
          # The Service drops a deleted pod before its port closes. `sleep` needs Kubernetes 1.30.
          lifecycle: { preStop: { sleep: { seconds: 5 } } }
          # `run` takes about 70 MB of this.
          resources: { requests: { cpu: 100m, memory: 256Mi }, limits: { memory: 512Mi } }
          securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: [ALL] } }
          volumeMounts:
            - { name: confman, mountPath: /confman, readOnly: true }
            - { name: credentials, mountPath: /var/run/confman, readOnly: true }
            - { name: state, mountPath: /state }
      volumes:
        - { name: confman, emptyDir: {} }
        # Last known good values. They outlive a container, but not its pod.
        - { name: state, emptyDir: {} }
        - name: credentials
          projected:
            sources:
              - serviceAccountToken: { path: token, audience: confman, expirationSeconds: 3600 }
              - configMap: { name: confman-ca }
