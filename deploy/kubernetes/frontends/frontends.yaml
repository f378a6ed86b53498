apiVersion: apps/v1
kind: Deployment
metadata:
  name: chatnode-frontend
spec:
  replicas: 2
  strategy:
    rollingUpdate: {maxUnavailable: 0, maxSurge: 1}
  selector:
    matchLabels: {app.kubernetes.io/name: chatnode, app.kubernetes.io/component: frontend}
  template:
    metadata:
      labels: {app.kubernetes.io/name: chatnode, app.kubernetes.io/component: frontend}
    spec:
      terminationGracePeriodSeconds: 30
      serviceAccountName: chatnode
      automountServiceAccountToken: false
      enableServiceLinks: false # chatnode would read variables such as CHATNODE_PORT as settings
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app.kubernetes.io/name: chatnode, app.kubernetes.io/component: frontend}
      containers:
        - name: chatnode
          image: chatnode
          args: [frontend, --config, /etc/chatnode/chatnode.yaml]
          env:
            - {name: CHATNODE_AUTH_SECRET_FILE, value: /run/secrets/chatnode/auth.secret}
            - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
            - {name: CHATNODE_ADVERTISE_CLIENT, value: "$(POD_IP):7400"} # with IPv6, "[$(POD_IP)]:7400"
          ports:
            - {name: client, containerPort: 7400}
          readinessProbe:
            httpGet: {path: /readyz, port: client}
            periodSeconds: 1
            timeoutSeconds: 2
          livenessProbe:
            httpGet: {path: /healthz, port: client}
            timeoutSeconds: 10
            failureThreshold: 6
          resources:
            requests: {cpu: 250m, memory: 512Mi}
            limits: {memory: 1Gi} # determines the connection limit
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: tmp, mountPath: /tmp}
            - {name: config, mountPath: /etc/chatnode, readOnly: true}
            - {name: secrets, mountPath: /run/secrets/chatnode, readOnly: true}
      volumes:
        - name: data
          emptyDir: {}
        - name: tmp
          emptyDir: {}
        - name: config
          configMap: {name: chatnode}
        - name: secrets
          secret: {secretName: chatnode, defaultMode: 0440}
---
apiVersion: v1
kind: Service
metadata:
  name: chatnode-frontend
spec:
  selector: {app.kubernetes.io/name: chatnode, app.kubernetes.io/component: frontend}
  ports:
    - {name: client, port: 7400, targetPort: client, appProtocol: http}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: chatnode-frontend
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: chatnode, app.kubernetes.io/component: frontend}
