#!/usr/bin/env bash
# Validates deploy/kubernetes by applying it to a temporary API server on loopback, in a namespace that admits only
# restricted pods. Unknown fields and warnings fail the check. No pods run, because there is no kubelet.
#
# Requires etcd, kube-apiserver, kubectl and openssl. Uses three ports, starting at PORT (default 17440).
set -euo pipefail

for program in etcd kube-apiserver kubectl openssl; do
	command -v $program >/dev/null || { echo "$program is missing (conda-forge has etcd, kubernetes-server and kubernetes-client)" >&2; exit 1; }
done
manifests=$(cd "$(dirname "$0")/../deploy/kubernetes" && pwd)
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
kube apply --validate=strict --filename "$manifests/restore.yaml"
kube apply --validate=strict --kustomize "$manifests"
