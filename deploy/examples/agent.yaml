# An application with the agent as a native sidecar, for Kubernetes 1.30 or later: docs/guides/kubernetes.md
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
      # The application's preStop and shutdown come first. The agent is stopped after it.
      terminationGracePeriodSeconds: 45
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
          restartPolicy: Always
          args: [agent, -n, shop/prod, --service, web, --health-http, 'http://127.0.0.1:8080/health', --monitor, '[$(POD_IP)]:8501']
          env:
            # Probes go to this address, which may be IPv4 or IPv6.
            - { name: POD_IP, valueFrom: { fieldRef: { fieldPath: status.podIP } } }
            - { name: CONFMAN_ENDPOINT, value: 'https://confman.confman.svc:6100' }
            - { name: CONFMAN_CA, value: /var/run/confman/ca.crt }
            - { name: CONFMAN_TOKEN_FILE, value: /var/run/confman/token }
            - { name: XDG_STATE_HOME, value: /state }
          ports: [{ name: confman, containerPort: 8501 }]
          # The application starts once the values are loaded. Without a cluster and without saved values, the pod waits.
          startupProbe: { httpGet: { port: confman, path: /health/ready }, periodSeconds: 1, failureThreshold: 3600 }
          livenessProbe: { httpGet: { port: confman, path: /health }, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 3 }
          # The agent leaves rollouts first, or the application's shutdown would look like a failed health check.
          lifecycle: { preStop: { exec: { command: [sh, -c, 'kill -USR2 1'] } } }
          resources: { requests: { cpu: 10m, memory: 96Mi }, limits: { memory: 256Mi } }
          securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: [ALL] } }
          volumeMounts:
            - { name: credentials, mountPath: /var/run/confman, readOnly: true }
            - { name: state, mountPath: /state }
      containers:
        # It reads from http://127.0.0.1:8500, and gets no credential.
        - name: web
          image: web
          ports: [{ name: http, containerPort: 8080 }]
          startupProbe: { httpGet: { port: http, path: /health }, periodSeconds: 1, failureThreshold: 60 }
          readinessProbe: { httpGet: { port: http, path: /health }, periodSeconds: 2, failureThreshold: 1 }
          # This outlasts three failed checks of the agent, so that a candidate which begins to fail is rejected before the container is killed.
          livenessProbe: { httpGet: { port: http, path: /health }, periodSeconds: 10, failureThreshold: 9 }
          # Time for the agent's last check, and for the Service to drop the pod.
          lifecycle: { preStop: { sleep: { seconds: 10 } } }
          resources: { requests: { cpu: 100m, memory: 128Mi }, limits: { memory: 256Mi } }
          securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: [ALL] } }
      volumes:
        # Last known good values. They outlive a container, but not its pod.
        - { name: state, emptyDir: {} }
        - name: credentials
          projected:
            sources:
              - serviceAccountToken: { path: token, audience: confman, expirationSeconds: 3600 }
              - configMap: { name: confman-ca }
