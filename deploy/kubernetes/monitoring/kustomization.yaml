# Requires the Prometheus Operator. alerts.sh prints the alerts.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - podmonitor.yaml
