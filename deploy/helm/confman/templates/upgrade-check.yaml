{{- /*
A StatefulSet replaces its last pod even while another is down, whatever the disruption budget says. Argo CD runs this hook before the
first sync too, so it needs no Secret and no other resource of the chart.
*/ -}}
{{- if and (eq (include "confman.kind" .) "StatefulSet") (ne (toString .Values.upgradeCheck) "false") (ne (toString .Values.updateStrategy) "OnDelete") }}
{{- $name := .Values.name }}
{{- $running := lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- $replicas := int (dig "spec" "replicas" .Values.replicas $running) }}
{{- /* Pods that the upgrade adds or removes are not checked. */}}
{{- $count := int (min .Values.replicas $replicas) }}
{{- /*
The last pod need not be ready, because it is replaced first and the others wait for it. So an upgrade that broke it can be reverted.
That does not hold after OnDelete, when it may be up to date already, or if the upgrade removes pods. Argo CD shows neither to the
template, so there the script checks that Kubernetes has to wait for the last pod, and that no pod follows it.
*/}}
{{- $lastMayFail := and (gt $count 1) (eq $count $replicas) (ne (dig "spec" "updateStrategy" "type" "" $running) "OnDelete") }}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-upgrade-check
  labels: {{ include "confman.labels" . }}
  annotations: { helm.sh/hook: pre-upgrade, helm.sh/hook-delete-policy: 'before-hook-creation,hook-succeeded' }
spec:
  backoffLimit: 0
  # Argo CD would wait for ever for an image that cannot be pulled.
  activeDeadlineSeconds: 280
  template:
    {{- include "confman.jobPod" (dict "root" . "role" "upgrade-check" "container" "check" "annotations" .Values.podAnnotations) | nindent 4 }}
          env:
            # Well before activeDeadlineSeconds, which includes the image pull, and deletes the pod with its log.
            - { name: DEADLINE_SECONDS, value: '120' }
          command:
            - node
            - --no-warnings
            - --input-type=module
            - --eval
            - |
              import fs from 'node:fs';
              // Like the kubelet's probes, this sends no credential and verifies no certificate.
              process.env.NODE_TLS_REJECT_UNAUTHORIZED = '0';
              // A relative name that the cluster lacks is also tried upstream, where a failure hides that there is no such pod.
              // Only the first search domain is sure to be the cluster's. In any other, all pods would seem to be missing.
              const domain = /^search\s+[^\s.]+\.svc\.(\S+?)\.?(?:\s|$)/m.exec(fs.readFileSync('/etc/resolv.conf', 'utf8'))?.[1];
              async function probe(relative) {
                const url = domain === undefined ? relative : relative.replace('.svc:', `.svc.${domain}.:`);
                const state = await fetch(url, { signal: AbortSignal.timeout(20000) })
                  .then(async (response) => (response.ok ? 'ready' : `${response.status} ${await response.text()}`))
                  .catch((error) => error.cause?.code ?? error.message);
                console.log(`${url}: ${state}`);
                return state;
              }
              const urls = process.argv.slice(1, {{ add1 $count }});
              async function lastMayFail() {
                {{- if and $lastMayFail (not $running) }}
                const [readable, next] = await Promise.all(process.argv.slice(-2).map(probe));
                return /^(503|ECONNREFUSED|ENOTFOUND)/.test(readable) && next === 'ENOTFOUND';
                {{- else }}
                return {{ $lastMayFail }};
                {{- end }}
              }
              let states;
              // A NetworkPolicy or a sidecar can take seconds to admit a new pod.
              for (let pauseMs = 250; ; pauseMs = Math.min(2 * pauseMs, 5000)) {
                states = await Promise.all(urls.map(probe));
                const required = states.at(-1) !== 'ready' && (await lastMayFail()) ? states.slice(0, -1) : states;
                // If no pod has a name in DNS, there is none to take down.
                if (required.every((state) => state === 'ready') || states.every((state) => state === 'ENOTFOUND')) process.exit(0);
                if (process.uptime() >= Number(process.env.DEADLINE_SECONDS)) break;
                await new Promise((resolve) => setTimeout(resolve, pauseMs));
              }
              if (states.includes('EAI_AGAIN')) console.log('DNS has failed, so the state of the pods is unknown. Let this Job reach DNS in your NetworkPolicy or service mesh. On a first installation, or if confman status reports no problem, you can skip this check with upgradeCheck: false.');
              else console.log('Not every pod responded as ready, so replacing one could stop writes. If confman status reports no problem, let this Job reach DNS and port 6100 in your NetworkPolicy or service mesh, or skip this check with upgradeCheck: false. If it reports overloaded, retry once that has cleared. Otherwise repair the pods, or set updateStrategy=OnDelete: docs/operating/helm.md#upgrade');
              process.exit(1);
            {{- range until $count }}
            - https://{{ $name }}-{{ . }}.{{ $name }}-nodes.{{ $.Release.Namespace }}.svc:6100/health/ready
            {{- end }}
            {{- if and $lastMayFail (not $running) }}
            - https://{{ $name }}-{{ sub $count 1 }}.{{ $name }}-nodes.{{ .Release.Namespace }}.svc:6100/health/readable
            - https://{{ $name }}-{{ $count }}.{{ $name }}-nodes.{{ .Release.Namespace }}.svc:6100/health
            {{- end }}
{{- end }}
