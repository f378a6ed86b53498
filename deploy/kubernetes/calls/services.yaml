# Media must reach the node that hosts the call, so each pod has a Service of its own. Add one for each further node.
# A draining node is not ready, but carries its calls until it has handed them over.
apiVersion: v1
kind: Service
metadata:
  name: chatnode-0-calls
spec:
  type: LoadBalancer
  externalTrafficPolicy: Local
  publishNotReadyAddresses: true
  selector: {statefulset.kubernetes.io/pod-name: chatnode-0}
  ports:
    - {name: media-udp, port: 7600, protocol: UDP}
    - {name: media-tcp, port: 7600, protocol: TCP}
---
apiVersion: v1
kind: Service
metadata:
  name: chatnode-1-calls
spec:
  type: LoadBalancer
  externalTrafficPolicy: Local
  publishNotReadyAddresses: true
  selector: {statefulset.kubernetes.io/pod-name: chatnode-1}
  ports:
    - {name: media-udp, port: 7600, protocol: UDP}
    - {name: media-tcp, port: 7600, protocol: TCP}
---
apiVersion: v1
kind: Service
metadata:
  name: chatnode-2-calls
spec:
  type: LoadBalancer
  externalTrafficPolicy: Local
  publishNotReadyAddresses: true
  selector: {statefulset.kubernetes.io/pod-name: chatnode-2}
  ports:
    - {name: media-udp, port: 7600, protocol: UDP}
    - {name: media-tcp, port: 7600, protocol: TCP}
