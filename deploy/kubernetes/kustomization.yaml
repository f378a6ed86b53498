# A three-node cluster. For instructions, see docs/operations/docker-and-kubernetes.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: chatnode
resources:
  - account.yaml
  - nodes.yaml
  - services.yaml
  - backup.yaml
components: # optional overlays; keep this order
  #- one-machine
  #- ingress
  #- frontends
  #- calls
  #- network-policy
  #- monitoring
configMapGenerator: # applying a changed chatnode.yaml triggers a rolling restart
  - name: chatnode
    files: [chatnode.yaml]
images:
  - name: chatnode
    newName: registry.example.org/chatnode
    newTag: devel
