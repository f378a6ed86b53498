# chatnode does not use the Kubernetes API, so this account has no permissions and its pods get no token.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: chatnode
automountServiceAccountToken: false
#imagePullSecrets: [{name: registry}]
