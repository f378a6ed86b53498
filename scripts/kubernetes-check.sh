#!/usr/bin/env bash
# Validates deploy/kubernetes by applying it to a temporary API server on loopback, in a namespace that admits only
# restricted pods. Unknown fields and warnings fail the check. No pods run, because there is no kubelet.
#
# It applies the manifests of the latest release first, so that a change of an immutable field fails too, and then each component.
#
# Requires etcd, kube-apiserver, kubectl and openssl. Uses three ports, starting at PORT (default 17440). The fields of the PodMonitor and
# the PrometheusRule are checked only if CRDS names a file or directory with the Prometheus Operator's definitions.
set -euo pipefail

for program in etcd kube-apiserver kubectl openssl; do
	command -v $program >/dev/null || { echo "$program is missing (conda-forge has etcd, kubernetes-server and kubernetes-client)" >&2; exit 1; }
done
root=$(cd "$(dirname "$0")/.." && pwd)
manifests=$root/deploy/kubernetes
crds=${CRDS:+$(realpath "$CRDS")}
port=${PORT:-17440}
work=$(mktemp -d)
trap 'kill -KILL $(jobs -p) 2>/dev/null || true; wait 2>/dev/null; rm -rf "$work"' EXIT
cd "$work"

token=$(openssl rand -hex 16)
echo "$token,admin,admin,system:masters" >tokens
openssl genrsa -out accounts.key 2048 2>/dev/null
etcd --data-dir etcd --listen-peer-urls "http://127.0.0.1:$((port + 1))" \
	--listen-client-urls "http://127.0.0.1:$((port + 2))" --advertise-client-urls "http://127.0.0.1:$((port + 2))" >etcd.log 2>&1 &
kube-apiserver --etcd-servers "http://127.0.0.1:$((port + 2))" --cert-dir certs --token-auth-file tokens \
	--bind-address 127.0.0.1 --advertise-address 127.0.0.1 --secure-port "$port" --endpoint-reconciler-type none \
	--service-cluster-ip-range 10.96.0.0/24 --service-account-issuer check \
	--service-account-key-file accounts.key --service-account-signing-key-file accounts.key >server.log 2>&1 &

kube() {
	kubectl --kubeconfig /dev/null --cache-dir cache --server "https://127.0.0.1:$port" --certificate-authority certs/apiserver.crt \
		--token "$token" --namespace chatnode --warnings-as-errors "$@"
}
until kube get --raw /readyz >/dev/null 2>&1; do
	((SECONDS < 180)) || { tail -n 20 etcd.log server.log >&2; exit 1; }
	sleep 1
done
kube create namespace chatnode
kube label namespace chatnode pod-security.kubernetes.io/{enforce,warn}=restricted

mkdir released
git -C "$root" archive "$(awk '/^v?[0-9]/ { commit = $2 } END { print commit }' "$root/test/compat/released.txt")" deploy/kubernetes | tar -x -C released
kube apply --kustomize released/deploy/kubernetes
kube apply --validate=strict --kustomize "$manifests"

define() { # KIND PLURAL: prints a definition that accepts any fields
	cat <<-END
		---
		apiVersion: apiextensions.k8s.io/v1
		kind: CustomResourceDefinition
		metadata: {name: $2.monitoring.coreos.com}
		spec: {group: monitoring.coreos.com, scope: Namespaced, names: {kind: $1, plural: $2}, versions: [
		  {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]}
	END
}
{ define PodMonitor podmonitors; define PrometheusRule prometheusrules; } >crds.yaml
kube create --warnings-as-errors=false --filename "${crds:-crds.yaml}"
kube wait --for condition=established crd --all --warnings-as-errors=false
"$manifests/monitoring/alerts.sh" | kube apply --validate=strict --filename -

cp -r "$manifests" edited
for component in $(sed -n 's/^  #- //p' "$manifests/kustomization.yaml") '.*'; do # each alone, then all
	echo "components: $component"
	sed "s/^  #\(- $component\)\$/  \1/" "$manifests/kustomization.yaml" >edited/kustomization.yaml
	kube apply --validate=strict --kustomize edited
done

expect() { # OBJECT JSONPATH VALUE: every match must have the value
	local got
	got=$(kube get "$1" --output "jsonpath={$2}" | tr ' ' '\n' | sort -u)
	[[ $got == "$3" ]] || { echo "$2 of $1 is '$got', want '$3'" >&2; exit 1; }
}
expect ingress/chatnode ..backend.service.name chatnode-frontend
expect statefulset/chatnode ..affinity ''
expect deployment/chatnode-frontend ..image "$(kube get statefulset/chatnode --output 'jsonpath={..image}')"
expect deployment/chatnode-frontend ..configMap.name "$(kube get statefulset/chatnode --output 'jsonpath={..configMap.name}')"
