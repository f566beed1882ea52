{{/* The variables that the chart gives to a node. */}}
{{- define "confman.ownEnv" -}}
{{- $name := .Values.name }}
{{- $log := .Values.externalLog.existingSecret }}
{{- $tls := ternary "/etc/confman-tls" "/etc/confman" (ne .Values.tlsSecret "") }}
- { name: CONFMAN_ID, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
- { name: POD_NAMESPACE, valueFrom: { fieldRef: { fieldPath: metadata.namespace } } }
{{- if $log }}
- { name: POD_IP, valueFrom: { fieldRef: { fieldPath: status.podIP } } }
- { name: CONFMAN_LOG, valueFrom: { secretKeyRef: { name: {{ quote $log }}, key: url } } }
- { name: CONFMAN_LOG_PASSWORD_FILE, value: /etc/confman-log/password }
{{- end }}
{{- if eq (include "confman.kind" .) "StatefulSet" }}
- { name: NODES_DOMAIN, value: '{{ $name }}-nodes.$(POD_NAMESPACE).svc' }
- { name: CONFMAN_ADVERTISE_URL, value: 'https://$(CONFMAN_ID).$(NODES_DOMAIN):6100' }
- { name: CONFMAN_ADVERTISE_PEER, value: '$(CONFMAN_ID).$(NODES_DOMAIN):6101' }
{{- end }}
- { name: POD_IPS, valueFrom: { fieldRef: { fieldPath: status.podIPs } } }
- { name: CONFMAN_PUBLIC_URL, value: {{ quote .Values.publicUrl }} }
- { name: CONFMAN_CLUSTER_SECRET_FILE, value: /etc/confman/cluster-secret }
- { name: CONFMAN_ADMIN_KEY_FILE, value: /etc/confman/admin-key }
- { name: CONFMAN_TLS_CERT, value: {{ $tls }}/tls.crt }
- { name: CONFMAN_TLS_KEY, value: {{ $tls }}/tls.key }
- { name: CONFMAN_PEER_TLS_CERT, value: {{ $tls }}/tls.crt }
- { name: CONFMAN_PEER_TLS_KEY, value: {{ $tls }}/tls.key }
- { name: CONFMAN_PEER_TLS_CA, value: {{ $tls }}/ca.crt }
- { name: XDG_STATE_HOME, value: /tmp }
{{- if eq (toString .Values.autoFinalize) "false" }}
- { name: CONFMAN_AUTO_FINALIZE, value: 'false' }
{{- end }}
{{- if .Values.trustedIssuers }}
- { name: CONFMAN_TRUSTED_ISSUERS, value: /etc/confman-issuers/issuers.json }
{{- end }}
{{- end }}

{{/*
Those and extraEnv, with each name once, as server-side apply requires. $(NAME) sees only earlier variables, so a replacement comes last,
unless the chart refers to it.
*/}}
{{- define "confman.env" -}}
{{- $own := include "confman.ownEnv" . }}
{{- $extra := dict }}
{{- range .Values.extraEnv }}{{ $_ := set $extra .name . }}{{ end }}
{{- $env := list }}
{{- range fromYamlArray $own }}
{{- if not (hasKey $extra .name) }}
{{- $env = append $env . }}
{{- else if contains (printf "$(%s)" .name) $own }}
{{- $env = append $env (get $extra .name) }}
{{- end }}
{{- end }}
{{- range .Values.extraEnv }}{{ $env = append $env (get $extra .name) }}{{ end }}
{{- toYaml (uniq $env) }}
{{- end }}
