# Turns on voice and video calls, which the nodes host. Do not combine it with the component frontends. See docs/operations/calls.md.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - services.yaml
patches:
  - patch: |
      apiVersion: apps/v1
      kind: StatefulSet
      metadata:
        name: chatnode
      spec:
        template:
          spec:
            containers:
              - name: chatnode
                env:
                  - {name: CHATNODE_CALLS_LISTEN, value: "0.0.0.0:7600"}
                  # Set your domain. {host} is the pod's name, and the result must resolve to the address of that pod's Service.
                  - {name: CHATNODE_CALLS_ADVERTISE, value: "{host}.calls.example.org"}
                resources:
                  limits: {memory: 3Gi} # a quarter of it is for media, which allows 96 participants
