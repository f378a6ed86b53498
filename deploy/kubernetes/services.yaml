# The Service for clients. Point your ingress at it.
apiVersion: v1
kind: Service
metadata:
  name: chatnode
spec:
  selector: {app.kubernetes.io/name: chatnode, app.kubernetes.io/component: node}
  ports:
    - {name: client, port: 7400, targetPort: client, appProtocol: http}
---
# A headless Service that gives each node a DNS name, so that nodes can find each other before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: chatnode-nodes
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: chatnode, app.kubernetes.io/component: node}
  ports:
    - {name: client, port: 7400, targetPort: client}
    - {name: peer, port: 7401, targetPort: peer}
