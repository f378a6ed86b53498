// Package alerts tests the files in deploy/prometheus and deploy/grafana with a real Prometheus server. Run it with
// make alerts-test.
package alerts
