# For the nodes among themselves: a name in DNS for each, before it is ready, because none is ready before all have met.
apiVersion: v1
kind: Service
metadata: { name: confman-nodes }
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app.kubernetes.io/name: confman }
  ports:
    - { name: api, port: 6100, targetPort: api }
    - { name: peers, port: 6101, targetPort: peers }
---
# For clients: the nodes that can serve reads.
apiVersion: v1
kind: Service
metadata: { name: confman }
spec:
  selector: { app.kubernetes.io/name: confman }
  ports:
    - { name: api, port: 6100, targetPort: api }
