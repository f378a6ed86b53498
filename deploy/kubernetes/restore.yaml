# Restores the latest backup into the first node's volume. Run it while the StatefulSet does not exist.
# This file is not part of kustomization.yaml, so set the image here and pass the namespace:
#   kubectl -n chatnode apply -f restore.yaml
# An encrypted backup also needs --identity and a volume with the private key. For the full procedure, see
# docs/operations/docker-and-kubernetes.md.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-chatnode-0
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests: {storage: 20Gi}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: chatnode-restore
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      enableServiceLinks: false # chatnode would read variables such as CHATNODE_PORT as settings
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: restore
          image: registry.example.org/chatnode:devel
          args: [restore, $(DEST), --data-dir, /data/node, --node-id, restored]
          envFrom:
            - secretRef: {name: chatnode-backup}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: data
          persistentVolumeClaim: {claimName: data-chatnode-0}
        - name: tmp
          emptyDir: {}
