# Prometheus alerting rules for chatnode. Scrape all nodes and front-ends of a cluster in one job, with any job name.
# For what to do about each alert, see docs/operations/monitoring.md#alerts.
groups:
  - name: chatnode
    rules:
      - alert: ChatnodeClusterSilent
        expr: |-
          max by (job) (max_over_time(chatnode_members[1d])) unless max by (job) (chatnode_members)
          or absent_over_time(chatnode_members[1d])
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Prometheus cannot scrape any chatnode node or front-end."

      - alert: ChatnodeNodeDown
        expr: max by (job, member) (chatnode_member_up) == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.member }} is down."

      - alert: ChatnodeLinkDown
        expr: |-
          chatnode_member_up == 0
          and on (job, member) max by (job, member) (chatnode_member_up) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot reach node {{ $labels.member }}, although that node is running."

      - alert: ChatnodeNotReady
        expr: chatnode_ready == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is not ready and is not accepting clients."

      - alert: ChatnodeFrontendCutOff
        expr: chatnode_members_reached == 0 and chatnode_members > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Front-end {{ $labels.instance }} cannot reach any node."

      - alert: ChatnodeGroupWithoutLeader
        expr: max by (job, group) (chatnode_group_has_leader) == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "Raft group {{ $labels.group }} has no leader and cannot accept writes."

      - alert: ChatnodeReplicasMissing
        expr: max by (job, group) (chatnode_group_voters_wanted - chatnode_group_voters) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Raft group {{ $labels.group }} has fewer reachable voting replicas than it should have."

      - alert: ChatnodeTooFewNodes
        expr: max by (job) (chatnode_members) < max by (job) (chatnode_replicas_wanted)
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "The cluster has fewer nodes than the replication factor (cluster.replicas)."

      - alert: ChatnodeGroupMisplaced
        expr: max by (job, group) (chatnode_group_misplaced) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "Raft group {{ $labels.group }} would stop if one zone failed. Check that the nodes of the other zones have free disk space."

      - alert: ChatnodeTooFewZones
        expr: max by (job) (chatnode_group_depends_on_zone - chatnode_group_misplaced) > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "The loss of one zone would stop Raft groups, and the reachable nodes allow no safer placement. Start or add nodes in other zones."

      - alert: ChatnodeReplicaBehind
        expr: |-
          chatnode_group_applied_index
          < on (job, group) group_left max by (job, group) (chatnode_group_applied_index offset 2m)
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The replica of Raft group {{ $labels.group }} on {{ $labels.instance }} is more than two minutes behind."

      - alert: ChatnodeReplicaDamaged
        expr: chatnode_replicas_damaged > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has replicas with corrupt data files."

      - alert: ChatnodeReplicaDiverged
        expr: chatnode_replicas_diverged > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "A replica on {{ $labels.instance }} differs from its Raft group and has stopped. Keep its data directory, and run chatnode status."

      - alert: ChatnodeCopyRejected
        expr: max by (job) (chatnode_copies_rejected) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "A copy of a node's data directory was started and rejected. Run chatnode status to find it, and do not start it again."

      - alert: ChatnodeLeadersChange
        expr: sum by (job) (increase(chatnode_leaderships_won_total[15m])) > 4 * max by (job) (chatnode_groups)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Raft leader elections are unusually frequent."

      - alert: ChatnodeDiskFull
        expr: chatnode_disk_free_bytes < chatnode_disk_reserve_bytes
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Free disk space on {{ $labels.instance }} is below storage.reserve_bytes. The Raft groups that it leads reject writes."

      - alert: ChatnodeDiskFillsUp
        expr: predict_linear(chatnode_disk_free_bytes[6h], 4 * 86400) < chatnode_disk_reserve_bytes
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "Free disk space on {{ $labels.instance }} is predicted to fall below storage.reserve_bytes within four days."

      - alert: ChatnodeRequestsFail
        expr: |-
          sum by (job, instance) (rate(chatnode_request_errors_total{fault="service"}[5m]))
          / sum by (job, instance) (rate(chatnode_requests_total[5m])) > 0.05
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "More than 5% of the requests to {{ $labels.instance }} fail with a server error."

      - alert: ChatnodeRequestsSlow
        expr: histogram_quantile(0.99, sum by (job, instance, kind, le) (rate(chatnode_request_seconds_bucket[5m]))) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The p99 latency of {{ $labels.kind }} requests on {{ $labels.instance }} is above 1 second."

      - alert: ChatnodeCommitsSlow
        expr: histogram_quantile(0.99, sum by (job, instance, le) (rate(chatnode_commit_seconds_bucket[5m]))) > 0.25
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The p99 Raft commit latency on {{ $labels.instance }} is above 250 ms."

      - alert: ChatnodeConnectionsRunOut
        expr: |-
          chatnode_client_connections / chatnode_client_connections_max > 0.9 or chatnode_connections / chatnode_connections_max > 0.9
          or chatnode_live_views / chatnode_connections_max > 0.9
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is using more than 90% of its client connection limit."

      - alert: ChatnodeMixedVersions
        expr: count by (job) (count by (job, version) (chatnode_build_info)) > 1
        for: 1d
        labels: {severity: warning}
        annotations:
          summary: "The cluster has been running more than one chatnode version for a day."

      - alert: ChatnodeCertificateEnds
        expr: chatnode_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The {{ $labels.certificate }} certificate of {{ $labels.instance }} expires within 14 days."

      - alert: ChatnodeBackupOld
        expr: time() - max by (job) (chatnode_backup_last_success_timestamp_seconds) > 26 * 3600
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "No backup has succeeded for 26 hours."

      # The next four alerts ignore a node that has missed the latest report.
      - alert: ChatnodeBackupDamaged
        expr: >-
          max by (job) (chatnode_backup_damaged_objects
          and chatnode_backup_last_verification_timestamp_seconds + 60 >= on (job) group_left max by (job) (chatnode_backup_last_verification_timestamp_seconds)) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Backups need {{ $value }} damaged objects that have not been repaired."

      - alert: ChatnodeBackupRepaired
        expr: >-
          max by (job) (chatnode_backup_repaired_destinations
          and chatnode_backup_last_verification_timestamp_seconds + 60 >= on (job) group_left max by (job) (chatnode_backup_last_verification_timestamp_seconds)) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A backup has found and repaired damage in its destination."

      - alert: ChatnodeBackupForked
        expr: >-
          max by (job) (chatnode_backup_forked_destinations
          and chatnode_backup_last_verification_timestamp_seconds + 60 >= on (job) group_left max by (job) (chatnode_backup_last_verification_timestamp_seconds)) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A backup destination has backups of two histories of the cluster."

      - alert: ChatnodeBackupTestFailed
        expr: >-
          max by (job) (chatnode_backup_failed_tests
          and chatnode_backup_last_verification_timestamp_seconds + 60 >= on (job) group_left max by (job) (chatnode_backup_last_verification_timestamp_seconds)) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The latest restore test of the backups has failed."

      - alert: ChatnodeErasureAtRisk
        expr: >-
          chatnode_erasures_oldest_seconds > 0.875 * chatnode_erase_within_seconds
          or chatnode_search_index_behind_seconds > clamp_min(0.375 * chatnode_erase_within_seconds, 60)
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is running out of time to purge deleted messages from disk (storage.erase_within)."

      - alert: ChatnodeErasureOverdue
        expr: chatnode_erasures_oldest_seconds > chatnode_erase_within_seconds
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has not purged deleted messages from disk within storage.erase_within."

      - alert: ChatnodeFilesMissing
        expr: chatnode_files_missing > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is missing its copies of some attachments."

      - alert: ChatnodeBucketFailing
        expr: chatnode_files_bucket_failing > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Requests from {{ $labels.instance }} to the S3 bucket for attachments are failing."

      - alert: ChatnodeClockWrong
        expr: chatnode_clock_offset_seconds != 0 or chatnode_clock_disputed == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The clock of {{ $labels.instance }} disagrees with other nodes. Synchronize the clocks with NTP."

      # An outage of the whole cluster looks like a step, so short ones are ignored.
      - alert: ChatnodeClockJumped
        expr: max by (job) (abs(chatnode_clock_step_seconds)) > 1800
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The cluster's time jumped. Unless the nodes were off for that long, correct their clocks before expired data is deleted."

      # A few duplicates are normal after a failover.
      - alert: ChatnodeLateRequests
        expr: >-
          sum by (job) (increase(chatnode_late_requests_total{outcome="rejected"}[15m])) > 0
          or sum by (job) (increase(chatnode_late_requests_total{outcome="duplicate"}[15m])) > 10
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Requests arrive late and are ignored. Check the network between the nodes, their disks and the timeouts of proxies."

      # The threshold is between one failure and two, because increase() extrapolates.
      - alert: ChatnodeEmailFailing
        expr: >-
          sum without (result) (increase(chatnode_email_attempts_total{result=~"failed|denied"}[30m])) > 1.5
          unless ignoring (result) increase(chatnode_email_attempts_total{result="sent"}[30m]) > 0
          or chatnode_email_failing == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot send email."

      - alert: ChatnodePushWaits
        expr: chatnode_push_oldest_seconds{kind!="hook"} > 600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Push notifications ({{ $labels.kind }}) on {{ $labels.instance }} have been waiting for more than ten minutes."

      # The maximum over all nodes keeps an alert pending while the webhook moves to another leader.
      - alert: ChatnodeWebhookLagging
        expr: max by (job, webhook) (chatnode_webhook_lag_seconds) > 300
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The cluster webhook {{ $labels.webhook }} is more than five minutes behind."

      - alert: ChatnodeWebhookStopped
        expr: max by (job, webhook) (chatnode_webhook_stopped_lanes) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The cluster webhook {{ $labels.webhook }} has stopped, and delivers again only after an operator resumes it."

  # The servers have already confirmed these conditions, so the alerts fire at once.
  - name: chatnode-partial-failures
    interval: 5s
    rules:
      - alert: ChatnodeLinkRelayed
        expr: chatnode_link_relayed == 1
        for: 0s
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} reaches node {{ $labels.member }} only through another node."

      - alert: ChatnodeIsolated
        expr: chatnode_cut_off == 1
        for: 0s
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is cut off from the cluster."

      - alert: ChatnodeDiskSlow
        expr: chatnode_disk_slow == 1
        for: 0s
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} is much slower than those of its peers."

      - alert: ChatnodeNodeSlow
        expr: chatnode_node_slow == 1 unless chatnode_disk_slow == 1
        for: 0s
        labels: {severity: warning}
        annotations:
          summary: "The network or processor of {{ $labels.instance }} makes it much slower than its peers."
