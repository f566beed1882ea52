{{- /* deploy/kubernetes and deploy/kubernetes-external-log give the reasons for these settings. A test compares both with this. */ -}}
{{- $name := .Values.name }}
{{- $log := .Values.externalLog.existingSecret }}
{{- if and (not $log) (has (int .Values.replicas) (list 1 2)) }}
{{- fail "replicas: embedded Raft forms a cluster of three pods, so it needs at least 3" }}
{{- end }}
{{- if and (hasKey .Values "enabled") (not .Values.enabled) }}
{{- fail "enabled: false takes effect only through the condition of a parent chart's dependency" }}
{{- end }}
{{- $kind := include "confman.kind" . }}
{{- $running := or (lookup "apps/v1" "StatefulSet" .Release.Namespace $name) (lookup "apps/v1" "Deployment" .Release.Namespace $name) }}
{{- if and $running (eq (empty $log) (empty $running.spec.volumeClaimTemplates)) }}
{{- fail "externalLog.existingSecret: changing it would not move the data between embedded Raft and an external log; restore a backup into a new release" }}
{{- end }}
apiVersion: apps/v1
kind: {{ $kind }}
metadata: { name: {{ $name }}, labels: {{ include "confman.labels" . }} }
spec:
  replicas: {{ .Values.replicas }}
  selector: { matchLabels: {{ include "confman.labels" . }} }
  {{- if eq $kind "Deployment" }}
  strategy: { type: RollingUpdate, rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } }
  {{- else }}
  serviceName: {{ $name }}-nodes
  podManagementPolicy: Parallel
  updateStrategy: { type: {{ .Values.updateStrategy | default "RollingUpdate" }} }
  {{- end }}
  {{- if not $log }}
  persistentVolumeClaimRetentionPolicy: { whenDeleted: Retain, whenScaled: Retain }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: {{- include "confman.claim" .Values.storage | nindent 8 }}
  {{- end }}
  template:
    metadata:
      labels: {{ include "confman.podLabels" (list $name .Values.podLabels) }}
      {{- with .Values.podAnnotations }}
      annotations: {{ toJson . }}
      {{- end }}
    spec:
      terminationGracePeriodSeconds: 30
      automountServiceAccountToken: true
      {{- include "confman.pod" (dict "root" . "persistent" (not $log)) | nindent 6 }}
      {{- include "confman.placement" . | nindent 6 }}
      containers:
        - name: confman
          image: {{ include "confman.image" . }}
          command: [tini, --, sh, -c]
          args:
            - |
              {{- if eq $kind "Deployment" }}
              host=`echo "$POD_IP" | sed 's/[.:]/-/g'`.$POD_NAMESPACE.pod
              export CONFMAN_ADVERTISE_URL="${CONFMAN_ADVERTISE_URL:-https://$host:6100}" CONFMAN_ADVERTISE_PEER="${CONFMAN_ADVERTISE_PEER:-$host:6101}"
              {{- else if not $log }}
              case $CONFMAN_ID in
                {{ $name }}-[012])
                  export CONFMAN_INITIAL_CLUSTER={{ range until 3 }}{{ if . }},{{ end }}{{ $name }}-{{ . }}={{ $name }}-{{ . }}.$NODES_DOMAIN:6101{{ end }} ;;
                *) export CONFMAN_JOIN=https://{{ $name }}:6100 ;;
              esac
              {{- end }}
              # `::` covers both address families, but a kernel without IPv6 refuses it.
              case $POD_IPS in *:*) any='[::]' ;; *) any=0.0.0.0 ;; esac
              export CONFMAN_LISTEN="${CONFMAN_LISTEN:-$any:6100}" CONFMAN_PEER_LISTEN="${CONFMAN_PEER_LISTEN:-$any:6101}"
              export CONFMAN_HEALTH_LISTEN="${CONFMAN_HEALTH_LISTEN:-$any:6102}"
              # This file exists only while the cluster secret is rotated.
              accepted=/etc/confman/cluster-secret-accepted
              if [ -s "$accepted" ]; then export CONFMAN_CLUSTER_SECRET_ACCEPTED_FILE="$accepted"; fi
              {{- if .Values.encryption.existingSecret }}
              export CONFMAN_ENCRYPTION_KEY_FILE=/etc/confman-encryption/encryption-keys
              {{- else }}
              # This file exists only with encryption at rest.
              keys=/etc/confman/encryption-keys
              if [ -s "$keys" ]; then export CONFMAN_ENCRYPTION_KEY_FILE="$keys"; fi
              {{- end }}
              exec confman node
          env: {{- include "confman.env" . | nindent 12 }}
          ports:
            - { name: api, containerPort: 6100 }
            - { name: peers, containerPort: 6101 }
            - { name: health, containerPort: 6102 }
          startupProbe: { httpGet: { path: /health/ready, port: health }, periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 43200 }
          livenessProbe: { httpGet: { path: /health, port: health }, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6 }
          readinessProbe: { httpGet: { path: /health/readable, port: health }, periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 2 }
          lifecycle: { preStop: { exec: { command: [sleep, '5'] } } }
          resources: {{ toJson (merge (deepCopy (.Values.resources | default dict)) (ternary (dict "requests" (dict "ephemeral-storage" "2Gi")) dict (ne $log ""))) }}
          securityContext: {{ include "confman.containerSecurity" . }}
          {{- $secrets := dict "log" $log "tls" .Values.tlsSecret "encryption" .Values.encryption.existingSecret }}
          volumeMounts:
            - { name: data, mountPath: /var/lib/confman }
            - { name: secrets, mountPath: /etc/confman, readOnly: true }
            {{- range $volume, $secret := $secrets }}{{ if $secret }}
            - { name: {{ $volume }}, mountPath: /etc/confman-{{ $volume }}, readOnly: true }
            {{- end }}{{ end }}
            {{- if .Values.trustedIssuers }}
            - { name: issuers, mountPath: /etc/confman-issuers, readOnly: true }
            {{- end }}
            - { name: tmp, mountPath: /tmp }
      volumes:
        {{- if $log }}
        - { name: data, emptyDir: {} }
        {{- end }}
        - { name: secrets, secret: { secretName: {{ quote .Values.existingSecret }}, defaultMode: 0440 } }
        {{- range $volume, $secret := $secrets }}{{ if $secret }}
        - { name: {{ $volume }}, secret: { secretName: {{ quote $secret }}, defaultMode: 0440 } }
        {{- end }}{{ end }}
        {{- if .Values.trustedIssuers }}
        - { name: issuers, configMap: { name: {{ $name }}-issuers } }
        {{- end }}
        - { name: tmp, emptyDir: {} }
{{- with .Values.trustedIssuers }}
---
apiVersion: v1
kind: ConfigMap
metadata: { name: {{ $name }}-issuers, labels: {{ include "confman.labels" $ }} }
data: { issuers.json: {{ toJson . | quote }} }
{{- end }}
