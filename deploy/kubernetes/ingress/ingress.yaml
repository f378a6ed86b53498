# Set the host name in both places, and store its certificate in the Secret chatnode-tls.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: chatnode
  annotations: # for ingress-nginx; other controllers must also meet the requirements in docs/operations/reverse-proxy.md
    nginx.ingress.kubernetes.io/proxy-body-size: "0"
    nginx.ingress.kubernetes.io/proxy-request-buffering: "off"
    nginx.ingress.kubernetes.io/proxy-read-timeout: "90"
spec:
  #ingressClassName: traefik
  tls:
    - {hosts: [chat.example.org], secretName: chatnode-tls}
  rules:
    - host: chat.example.org
      http:
        # An Ingress cannot deny a path, so this lists everything except /metrics. ingress-nginx accepts a dot only with ImplementationSpecific.
        paths:
          - {path: /, pathType: Exact, backend: {service: {name: chatnode, port: {name: client}}}}
          - {path: /v1, pathType: Prefix, backend: {service: {name: chatnode, port: {name: client}}}}
          - {path: /scim, pathType: Prefix, backend: {service: {name: chatnode, port: {name: client}}}}
          - {path: /hooks, pathType: Prefix, backend: {service: {name: chatnode, port: {name: client}}}}
          - {path: /c, pathType: Prefix, backend: {service: {name: chatnode, port: {name: client}}}}
          - {path: /console, pathType: Prefix, backend: {service: {name: chatnode, port: {name: client}}}}
          - {path: /embed, pathType: Exact, backend: {service: {name: chatnode, port: {name: client}}}}
          - {path: /assets, pathType: Prefix, backend: {service: {name: chatnode, port: {name: client}}}}
          - {path: /icons, pathType: Prefix, backend: {service: {name: chatnode, port: {name: client}}}}
          - {path: /healthz, pathType: Exact, backend: {service: {name: chatnode, port: {name: client}}}}
          - {path: /readyz, pathType: Exact, backend: {service: {name: chatnode, port: {name: client}}}}
          - {path: /embed.js, pathType: ImplementationSpecific, backend: {service: {name: chatnode, port: {name: client}}}}
          - {path: /sw.js, pathType: ImplementationSpecific, backend: {service: {name: chatnode, port: {name: client}}}}
          - {path: /manifest.webmanifest, pathType: ImplementationSpecific, backend: {service: {name: chatnode, port: {name: client}}}}
          - {path: /apple-touch-icon.png, pathType: ImplementationSpecific, backend: {service: {name: chatnode, port: {name: client}}}}
