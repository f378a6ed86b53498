#!/bin/bash
# Starts Kubernetes on this machine, with three local volumes. Its programs are in ./bin. Several of them have no authentication, so this
# script is only for the test's machine, which nothing else can reach.
set -euo pipefail
address=10.0.2.15 pods=10.244.0.0/24 services=10.96.0.0/24 etc=/etc/kubernetes
kubeconfig=/root/.kube/config
ln -s "$PWD"/bin/* /usr/local/bin
mkdir -p $etc /etc/cni/net.d /root/.kube
cd $etc

start() { # PROGRAM ARGUMENT...
	systemd-run --quiet --unit "kubernetes-$1" --property Restart=always --property RestartSec=5 --setenv GOGC=400 "$@"
}

start_api_server() {
	token=$(openssl rand -hex 16)
	echo "$token,admin,admin,system:masters" >tokens
	openssl ecparam -genkey -name prime256v1 -noout -out key
	openssl req -x509 -key key -subj /CN=kubernetes -addext subjectAltName=IP:127.0.0.1 -out cert
	cat >$kubeconfig <<-END
		current-context: test
		contexts: [{name: test, context: {cluster: test, user: admin}}]
		users: [{name: admin, user: {token: "$token"}}]
		clusters: [{name: test, cluster: {server: "https://127.0.0.1:6443", certificate-authority: $etc/cert}}]
	END
	start etcd --data-dir /var/lib/etcd --unsafe-no-fsync --log-level error
	start kube-apiserver --etcd-servers http://127.0.0.1:2379 --tls-cert-file $etc/cert --tls-private-key-file $etc/key \
		--token-auth-file $etc/tokens --advertise-address $address --service-cluster-ip-range $services \
		--service-account-issuer test --service-account-key-file $etc/key --service-account-signing-key-file $etc/key \
		--kubelet-preferred-address-types InternalIP --enable-priority-and-fairness=false --request-timeout 5m
}

start_container_runtime() {
	cat >/etc/cni/net.d/pods.conflist <<-END
		{"cniVersion": "1.0.0", "name": "pods", "plugins": [
		  {"type": "bridge", "isDefaultGateway": true, "hairpinMode": true, "ipam": {"type": "host-local", "subnet": "$pods"}}]}
	END
	cat >/etc/containerd/config.toml <<-END
		version = 2
		[plugins."io.containerd.grpc.v1.cri"]
		sandbox_image = "localhost/pause:1"
		cni = {bin_dir = "/usr/lib/cni", conf_dir = "/etc/cni/net.d"}
	END
	modprobe br_netfilter
	sysctl --quiet net.ipv4.ip_forward=1
	ip route add $services dev eth0 # kube-proxy redirects only what has a route
	systemctl start containerd

	# The machine cannot pull the image that holds a pod's namespaces, so BusyBox stands in for it.
	tar -C /usr/bin -cf layer.tar busybox
	cat >pause.json <<-END
		{"architecture": "amd64", "os": "linux", "config": {"Entrypoint": ["/busybox", "sleep", "99999999"]},
		 "rootfs": {"type": "layers", "diff_ids": ["sha256:$(sha256sum <layer.tar | cut -c -64)"]}}
	END
	echo '[{"Config": "pause.json", "RepoTags": ["localhost/pause:1"], "Layers": ["layer.tar"]}]' >manifest.json
	tar -c manifest.json pause.json layer.tar | ctr --namespace k8s.io images import -
}

start_controllers() {
	start kube-controller-manager --kubeconfig $kubeconfig --leader-elect=false --secure-port 0 --controllers \
		statefulset,job,disruption,endpointslice,serviceaccount,persistentvolume-binder,pvc-protection,pv-protection,garbagecollector
	start kube-scheduler --kubeconfig $kubeconfig --leader-elect=false --secure-port 0
}

start_node() {
	cat >kubelet.yaml <<-END
		apiVersion: kubelet.config.k8s.io/v1beta1
		kind: KubeletConfiguration
		authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}
		authorization: {mode: AlwaysAllow}
		clusterDNS: [$address]
		clusterDomain: cluster.local
		runtimeRequestTimeout: 10m
		tlsCertFile: $etc/cert
		tlsPrivateKeyFile: $etc/key
	END
	start kubelet --kubeconfig $kubeconfig --config $etc/kubelet.yaml --node-ip $address --housekeeping-interval 60s
	start kube-proxy --kubeconfig $kubeconfig --cluster-cidr $pods
	# kubeadm also lets DNS answers be 30 seconds old, so nodes may try the previous address of a replaced pod.
	cat >Corefile <<-END
		.:53 {
		  bind $address
		  kubernetes cluster.local {
		    kubeconfig $kubeconfig test
		    ttl 30
		  }
		  cache 30
		}
	END
	start coredns -conf $etc/Corefile
}

create_volumes() {
	for name in volume{1..3}; do
		mkdir -p /srv/$name
		cat <<-END
			---
			apiVersion: v1
			kind: PersistentVolume
			metadata: {name: $name}
			spec: {capacity: {storage: 20Gi}, accessModes: [ReadWriteOnce], local: {path: /srv/$name},
			  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/os, operator: Exists}]}]}}}
		END
	done | kubectl create --validate=false --filename -
}

start_api_server
start_container_runtime
until curl --silent --fail --cacert cert --oauth2-bearer "$token" https://127.0.0.1:6443/readyz; do sleep 5; done
start_controllers
start_node
create_volumes
until kubectl get nodes | grep -w Ready; do sleep 10; done
kubectl taint nodes --all node.kubernetes.io/not-ready- # the controller that would do this is not running
