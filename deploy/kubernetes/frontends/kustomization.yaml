# Adds front-ends. If the component ingress is listed before this one, it sends clients to them instead of the nodes.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - frontends.yaml
replacements:
  - source: {kind: Service, name: chatnode-frontend}
    targets:
      - select: {kind: Ingress, name: chatnode}
        fieldPaths: [spec.rules.*.http.paths.*.backend.service.name]
