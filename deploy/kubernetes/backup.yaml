# A daily full backup to S3. To enable it, create the Secret chatnode-backup with the keys DEST, AWS_ACCESS_KEY_ID
# and AWS_SECRET_ACCESS_KEY, and set suspend to false. To encrypt backups, add --recipient and an age public key to args.
# Each backup also verifies a seventh of the destination; see --verify-every.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: chatnode-backup
spec:
  suspend: true
  schedule: "0 2 * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 3
      template:
        metadata:
          labels: {app.kubernetes.io/name: chatnode, app.kubernetes.io/component: backup}
        spec:
          restartPolicy: Never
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
          containers:
            - name: backup
              image: chatnode
              args: [backup, $(DEST), --keep, 14d, --addr, "http://chatnode:7400", --auth-secret-file, /run/secrets/chatnode/auth.secret]
              envFrom:
                - secretRef: {name: chatnode-backup}
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: {drop: [ALL]}
              volumeMounts:
                - {name: secrets, mountPath: /run/secrets/chatnode, readOnly: true}
                - {name: tmp, mountPath: /tmp}
          volumes:
            - name: secrets
              secret:
                secretName: chatnode
                defaultMode: 0440
                items: [{key: auth.secret, path: auth.secret}]
            - name: tmp
              emptyDir: {}
---
# A weekly restore test, which uses the same Secret. It needs room in /tmp for the largest Raft group with its attachments.
# If the backups are encrypted, it verifies only their checksums, unless you mount the private key and add --identity to args.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: chatnode-drill
spec:
  suspend: true
  schedule: "0 5 * * 0"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 0
      template:
        metadata:
          labels: {app.kubernetes.io/name: chatnode, app.kubernetes.io/component: backup}
        spec:
          restartPolicy: Never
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
          containers:
            - name: drill
              image: chatnode
              args: [backup, verify, $(DEST), --deep, --allow-missing-identity, --report, --addr, "http://chatnode:7400", --auth-secret-file, /run/secrets/chatnode/auth.secret]
              envFrom:
                - secretRef: {name: chatnode-backup}
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: {drop: [ALL]}
              volumeMounts:
                - {name: secrets, mountPath: /run/secrets/chatnode, readOnly: true}
                - {name: tmp, mountPath: /tmp}
          volumes:
            - name: secrets
              secret:
                secretName: chatnode
                defaultMode: 0440
                items: [{key: auth.secret, path: auth.secret}]
            - name: tmp
              emptyDir: {}
