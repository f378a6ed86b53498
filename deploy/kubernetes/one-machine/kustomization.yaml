# Runs all three nodes on one machine, as in kind, minikube or k3s. The cluster survives a rollout, but not the loss of that machine.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - patch: |-
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: chatnode}
      spec:
        template:
          spec:
            affinity: null
            topologySpreadConstraints: null
            containers:
              - name: chatnode
                resources:
                  requests: {cpu: 100m, memory: 256Mi}
                  limits: {memory: 1Gi}
  # Evicted pods have nowhere to go, so a disruption budget would block kubectl drain forever.
  - patch: |-
      apiVersion: policy/v1
      kind: PodDisruptionBudget
      metadata: {name: chatnode}
      spec: {maxUnavailable: 100%}
