# Outbound traffic is not restricted, because webhooks, push services, link previews and S3 can be anywhere.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: chatnode
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: chatnode}
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: 7401}]
      from:
        - podSelector:
            matchLabels: {app.kubernetes.io/name: chatnode}
            matchExpressions:
              - {key: app.kubernetes.io/component, operator: In, values: [node, frontend]}
    - ports: [{port: 7400}]
      from:
        - podSelector: {} # this namespace, which includes the backup
        - namespaceSelector: # those of the ingress controller, Prometheus and your applications
            matchLabels: {chatnode-client: "true"}
        #- ipBlock: {cidr: 10.0.0.0/16} # a load balancer, or an ingress controller on the host network
    # Browsers send the media of calls from anywhere. Nothing listens on this port without the component calls.
    - ports: [{port: 7600, protocol: UDP}, {port: 7600, protocol: TCP}]
