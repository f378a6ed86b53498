apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: chatnode
spec:
  serviceName: chatnode-nodes
  replicas: 3
  podManagementPolicy: Parallel # no node becomes ready until a majority is running
  minReadySeconds: 20 # lets clients and leaders return to a restarted node before the next one restarts
  selector:
    matchLabels: {app.kubernetes.io/name: chatnode, app.kubernetes.io/component: node}
  template:
    metadata:
      labels: {app.kubernetes.io/name: chatnode, app.kubernetes.io/component: node}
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
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app.kubernetes.io/name: chatnode, app.kubernetes.io/component: node}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app.kubernetes.io/name: chatnode, app.kubernetes.io/component: node}
      containers:
        - name: chatnode
          image: chatnode
          args: [start, --config, /etc/chatnode/chatnode.yaml]
          env:
            - {name: CHATNODE_AUTH_SECRET_FILE, value: /run/secrets/chatnode/auth.secret} # also used by commands run with kubectl exec
          ports:
            - {name: client, containerPort: 7400}
            - {name: peer, containerPort: 7401}
          startupProbe: # allows an hour, because startup may have to copy corrupt replicas from other nodes
            httpGet: {path: /healthz, port: client}
            periodSeconds: 2
            failureThreshold: 1800
          readinessProbe: # rollouts and evictions wait for it, so it passes only once the node's replicas vote and have caught up
            httpGet: {path: "/readyz?caught_up", port: client}
            periodSeconds: 1
            timeoutSeconds: 5
          livenessProbe:
            httpGet: {path: /healthz, port: client}
            timeoutSeconds: 10
            failureThreshold: 6
          resources:
            requests: {cpu: 500m, memory: 1Gi}
            limits: {memory: 2Gi} # the node fits its heap, caches and connection limit to this
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: tmp, mountPath: /tmp} # for commands such as import and backup verify
            - {name: config, mountPath: /etc/chatnode, readOnly: true}
            - {name: secrets, mountPath: /run/secrets/chatnode, readOnly: true}
      volumes:
        - name: tmp
          emptyDir: {}
        - name: config
          configMap: {name: chatnode}
        - name: secrets
          secret: {secretName: chatnode, defaultMode: 0440}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 20Gi}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: chatnode
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: chatnode, app.kubernetes.io/component: node}
