# Requires the Prometheus Operator and the Secret chatnode-metrics. alerts.sh prints the alerts.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - podmonitor.yaml
