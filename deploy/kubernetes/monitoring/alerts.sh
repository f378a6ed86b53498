#!/bin/sh
# Prints the alerts as a PrometheusRule, which Kustomize cannot generate from a Prometheus rule file.
#   kubernetes/monitoring/alerts.sh | kubectl -n chatnode apply -f -
set -eu

rules=$(sed 's/^/  /' "$(dirname "$0")/../../prometheus/rules.yaml")
cat <<END
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: chatnode
spec:
$rules
END
