# One PodMonitor for nodes and front-ends, because the alerts expect all processes of a cluster in one job.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: chatnode
spec:
  selector:
    matchLabels: {app.kubernetes.io/name: chatnode}
    matchExpressions:
      - {key: app.kubernetes.io/component, operator: In, values: [node, frontend]}
  podMetricsEndpoints:
    - port: client
      interval: 15s
      authorization: # a token with the role read; see docs/operations/docker-and-kubernetes.md#monitoring
        credentials: {name: chatnode-metrics, key: token}
      relabelings: # alerts name the instance, and a pod's IP address changes
        - {action: replace, sourceLabels: [__meta_kubernetes_pod_name], targetLabel: instance}
