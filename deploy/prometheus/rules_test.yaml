# Run with: promtool test rules deploy/prometheus/rules_test.yaml
# Each test checks that the alert is inactive at first and fires later. The input also has series that must not fire.
rule_files: [rules.yaml]
evaluation_interval: 1m
tests:
  - name: ClusterSilent
    interval: 1m
    input_series:
      - {series: 'chatnode_members{job="chat",instance="n1"}', values: 3x5 stale}
      - {series: 'chatnode_members{job="other",instance="n1"}', values: 3x20}
    alert_rule_test:
      - {alertname: ChatnodeClusterSilent, eval_time: 7m}
      - alertname: ChatnodeClusterSilent
        eval_time: 10m
        exp_alerts:
          - exp_labels: {job: chat, severity: critical}
            exp_annotations: {summary: "Prometheus cannot scrape any chatnode node or front-end."}

  - name: NodeDown
    interval: 1m
    input_series:
      - {series: 'chatnode_member_up{job="chat",instance="n1",member="n3"}', values: 1x4 0x20}
      - {series: 'chatnode_member_up{job="chat",instance="n3",member="n3"}', values: 1x4 stale}
      - {series: 'chatnode_member_up{job="chat",instance="n1",member="n1"}', values: 1x24}
    alert_rule_test:
      - {alertname: ChatnodeNodeDown, eval_time: 6m}
      - alertname: ChatnodeNodeDown
        eval_time: 8m
        exp_alerts:
          - exp_labels: {job: chat, member: n3, severity: warning}
            exp_annotations: {summary: "Node n3 is down."}

  - name: LinkDown
    interval: 1m
    input_series:
      - {series: 'chatnode_member_up{job="chat",instance="n1",member="n2"}', values: 0x20}
      - {series: 'chatnode_member_up{job="chat",instance="n2",member="n2"}', values: 1x20}
      - {series: 'chatnode_member_up{job="chat",instance="n1",member="n3"}', values: 0x20}
    alert_rule_test:
      - {alertname: ChatnodeLinkDown, eval_time: 4m}
      - alertname: ChatnodeLinkDown
        eval_time: 6m
        exp_alerts:
          - exp_labels: {job: chat, instance: n1, member: n2, severity: warning}
            exp_annotations: {summary: "n1 cannot reach node n2, although that node is running."}

  - name: LinkRelayed
    interval: 1m
    input_series:
      - {series: 'chatnode_link_relayed{job="chat",instance="n1",member="n2"}', values: _ 1}
    alert_rule_test:
      - {alertname: ChatnodeLinkRelayed, eval_time: 0m}
      - alertname: ChatnodeLinkRelayed
        eval_time: 1m
        exp_alerts:
          - exp_labels: {job: chat, instance: n1, member: n2, severity: warning}
            exp_annotations: {summary: "n1 reaches node n2 only through another node."}

  - name: Isolated
    interval: 1m
    input_series:
      - {series: 'chatnode_cut_off{job="chat",instance="n1"}', values: 0 1}
    alert_rule_test:
      - {alertname: ChatnodeIsolated, eval_time: 0m}
      - alertname: ChatnodeIsolated
        eval_time: 1m
        exp_alerts:
          - exp_labels: {job: chat, instance: n1, severity: warning}
            exp_annotations: {summary: "n1 is cut off from the cluster."}

  - name: DiskSlow
    interval: 1m
    input_series:
      - {series: 'chatnode_disk_slow{job="chat",instance="n1"}', values: 0 1}
    alert_rule_test:
      - {alertname: ChatnodeDiskSlow, eval_time: 0m}
      - alertname: ChatnodeDiskSlow
        eval_time: 1m
        exp_alerts:
          - exp_labels: {job: chat, instance: n1, severity: warning}
            exp_annotations: {summary: "The disk of n1 is much slower than those of its peers."}

  - name: NodeSlow
    interval: 1m
    input_series:
      - {series: 'chatnode_node_slow{job="chat",instance="n1"}', values: 0 1 1}
      - {series: 'chatnode_disk_slow{job="chat",instance="n1"}', values: 0 0 1}
    alert_rule_test:
      - {alertname: ChatnodeNodeSlow, eval_time: 0m}
      - alertname: ChatnodeNodeSlow
        eval_time: 1m
        exp_alerts:
          - exp_labels: {job: chat, instance: n1, severity: warning}
            exp_annotations: {summary: "The network or processor of n1 makes it much slower than its peers."}
      - {alertname: ChatnodeNodeSlow, eval_time: 2m}

  - name: NotReady
    interval: 1m
    input_series:
      - {series: 'chatnode_ready{job="chat",instance="n1"}', values: 0x20}
      - {series: 'chatnode_ready{job="chat",instance="n2"}', values: 1x20}
    alert_rule_test:
      - {alertname: ChatnodeNotReady, eval_time: 1m}
      - alertname: ChatnodeNotReady
        eval_time: 3m
        exp_alerts:
          - exp_labels: {job: chat, instance: n1, severity: warning}
            exp_annotations: {summary: "n1 is not ready and is not accepting clients."}

  - name: FrontendCutOff
    interval: 1m
    input_series:
      - {series: 'chatnode_members_reached{job="chat",instance="n1"}', values: 3 0x20}
      - {series: 'chatnode_members{job="chat",instance="n1"}', values: 3x21}
    alert_rule_test:
      - {alertname: ChatnodeFrontendCutOff, eval_time: 1m}
      - alertname: ChatnodeFrontendCutOff
        eval_time: 3m
        exp_alerts:
          - exp_labels: {job: chat, instance: n1, severity: critical}
            exp_annotations: {summary: "Front-end n1 cannot reach any node."}

  - name: GroupWithoutLeader
    interval: 1m
    input_series:
      - {series: 'chatnode_group_has_leader{job="chat",instance="n1",group="1"}', values: 1 0x20}
      - {series: 'chatnode_group_has_leader{job="chat",instance="n1",group="2"}', values: 0x20}
      - {series: 'chatnode_group_has_leader{job="chat",instance="n2",group="2"}', values: 1x20}
    alert_rule_test:
      - {alertname: ChatnodeGroupWithoutLeader, eval_time: 1m}
      - alertname: ChatnodeGroupWithoutLeader
        eval_time: 2m
        exp_alerts:
          - exp_labels: {job: chat, group: "1", severity: critical}
            exp_annotations: {summary: "Raft group 1 has no leader and cannot accept writes."}

  - name: ReplicasMissing
    interval: 1m
    input_series:
      - {series: 'chatnode_group_voters_wanted{job="chat",instance="n1",group="1"}', values: 3x20}
      - {series: 'chatnode_group_voters{job="chat",instance="n1",group="1"}', values: 2x4 stale}
      - {series: 'chatnode_group_voters_wanted{job="chat",instance="n2",group="1"}', values: _x5 3x20}
      - {series: 'chatnode_group_voters{job="chat",instance="n2",group="1"}', values: _x5 2x20}
    alert_rule_test:
      - {alertname: ChatnodeReplicasMissing, eval_time: 9m}
      - alertname: ChatnodeReplicasMissing
        eval_time: 11m
        exp_alerts:
          - exp_labels: {job: chat, group: "1", severity: warning}
            exp_annotations: {summary: "Raft group 1 has fewer reachable voting replicas than it should have."}

  - name: TooFewNodes
    interval: 1m
    input_series:
      - {series: 'chatnode_members{job="chat",instance="n1"}', values: 2x70}
      - {series: 'chatnode_replicas_wanted{job="chat",instance="n1"}', values: 3x70}
    alert_rule_test:
      - {alertname: ChatnodeTooFewNodes, eval_time: 59m}
      - alertname: ChatnodeTooFewNodes
        eval_time: 61m
        exp_alerts:
          - exp_labels: {job: chat, severity: warning}
            exp_annotations: {summary: "The cluster has fewer nodes than the replication factor (cluster.replicas)."}

  - name: GroupMisplaced
    interval: 1m
    input_series:
      - {series: 'chatnode_group_misplaced{job="chat",instance="n1",group="0"}', values: 1x14 stale}
      - {series: 'chatnode_group_misplaced{job="chat",instance="n2",group="0"}', values: _x15 1x30}
      - {series: 'chatnode_group_misplaced{job="chat",instance="n1",group="1"}', values: 1x10 0x35}
    alert_rule_test:
      - {alertname: ChatnodeGroupMisplaced, eval_time: 29m}
      - alertname: ChatnodeGroupMisplaced
        eval_time: 31m
        exp_alerts:
          - exp_labels: {job: chat, group: "0", severity: warning}
            exp_annotations: {summary: "Raft group 0 would stop if one zone failed. Check that the nodes of the other zones have free disk space."}

  - name: TooFewZones
    interval: 1m
    input_series:
      - {series: 'chatnode_group_depends_on_zone{job="chat",instance="n1",group="0"}', values: 1x80}
      - {series: 'chatnode_group_misplaced{job="chat",instance="n1",group="0"}', values: 1x9 0x70}
    alert_rule_test:
      - {alertname: ChatnodeTooFewZones, eval_time: 69m}
      - alertname: ChatnodeTooFewZones
        eval_time: 71m
        exp_alerts:
          - exp_labels: {job: chat, severity: warning}
            exp_annotations: {summary: "The loss of one zone would stop Raft groups, and the reachable nodes allow no safer placement. Start or add nodes in other zones."}

  - name: ReplicaBehind
    interval: 1m
    input_series:
      - {series: 'chatnode_group_applied_index{job="chat",instance="n1",group="1"}', values: 100x30}
      - {series: 'chatnode_group_applied_index{job="chat",instance="n2",group="1"}', values: 100+50x30}
      - {series: 'chatnode_group_applied_index{job="chat",instance="n3",group="1"}', values: 60+50x30}
    alert_rule_test:
      - {alertname: ChatnodeReplicaBehind, eval_time: 10m}
      - alertname: ChatnodeReplicaBehind
        eval_time: 15m
        exp_alerts:
          - exp_labels: {job: chat, instance: n1, group: "1", severity: warning}
            exp_annotations: {summary: "The replica of Raft group 1 on n1 is more than two minutes behind."}

  - name: ReplicaDamaged
    interval: 1m
    input_series:
      - {series: 'chatnode_replicas_damaged{job="chat",instance="n1"}', values: 1x20}
    alert_rule_test:
      - {alertname: ChatnodeReplicaDamaged, eval_time: 4m}
      - alertname: ChatnodeReplicaDamaged
        eval_time: 6m
        exp_alerts:
          - exp_labels: {job: chat, instance: n1, severity: warning}
            exp_annotations: {summary: "n1 has replicas with corrupt data files."}

  - name: ReplicaDiverged
    interval: 1m
    input_series:
      - {series: 'chatnode_replicas_diverged{job="chat",instance="n1"}', values: 0x4 1x10}
    alert_rule_test:
      - {alertname: ChatnodeReplicaDiverged, eval_time: 4m}
      - alertname: ChatnodeReplicaDiverged
        eval_time: 7m
        exp_alerts:
          - exp_labels: {job: chat, instance: n1, severity: critical}
            exp_annotations: {summary: "A replica on n1 differs from its Raft group and has stopped. Keep its data directory, and run chatnode status."}

  - name: CopyRejected
    interval: 1m
    input_series:
      - {series: 'chatnode_copies_rejected{job="chat",instance="n1"}', values: 0x4 1x14 0x10}
      - {series: 'chatnode_copies_rejected{job="chat",instance="n2"}', values: 0x30}
    alert_rule_test:
      - {alertname: ChatnodeCopyRejected, eval_time: 4m}
      - alertname: ChatnodeCopyRejected
        eval_time: 7m
        exp_alerts:
          - exp_labels: {job: chat, severity: warning}
            exp_annotations: {summary: "A copy of a node's data directory was started and rejected. Run chatnode status to find it, and do not start it again."}
      - {alertname: ChatnodeCopyRejected, eval_time: 22m}

  - name: LeadersChange
    interval: 1m
    input_series:
      - {series: 'chatnode_leaderships_won_total{job="chat",instance="n1"}', values: 0+9x40}
      - {series: 'chatnode_groups{job="chat",instance="n1"}', values: 9x40}
    alert_rule_test:
      - {alertname: ChatnodeLeadersChange, eval_time: 15m}
      - alertname: ChatnodeLeadersChange
        eval_time: 30m
        exp_alerts:
          - exp_labels: {job: chat, severity: warning}
            exp_annotations: {summary: "Raft leader elections are unusually frequent."}

  - name: DiskFull
    interval: 1m
    input_series:
      - {series: 'chatnode_disk_free_bytes{job="chat",instance="n1"}', values: 600 400x20}
      - {series: 'chatnode_disk_reserve_bytes{job="chat",instance="n1"}', values: 500x21}
    alert_rule_test:
      - {alertname: ChatnodeDiskFull, eval_time: 1m}
      - alertname: ChatnodeDiskFull
        eval_time: 3m
        exp_alerts:
          - exp_labels: {job: chat, instance: n1, severity: critical}
            exp_annotations: {summary: "Free disk space on n1 is below storage.reserve_bytes. The Raft groups that it leads reject writes."}

  - name: DiskFillsUp
    interval: 1m
    input_series:
      - {series: 'chatnode_disk_free_bytes{job="chat",instance="n1"}', values: 100000-20x90}
      - {series: 'chatnode_disk_reserve_bytes{job="chat",instance="n1"}', values: 500x90}
      - {series: 'chatnode_disk_free_bytes{job="chat",instance="n2"}', values: 100000-10x90}
      - {series: 'chatnode_disk_reserve_bytes{job="chat",instance="n2"}', values: 500x90}
    alert_rule_test:
      - {alertname: ChatnodeDiskFillsUp, eval_time: 30m}
      - alertname: ChatnodeDiskFillsUp
        eval_time: 70m
        exp_alerts:
          - exp_labels: {job: chat, instance: n1, severity: warning}
            exp_annotations: {summary: "Free disk space on n1 is predicted to fall below storage.reserve_bytes within four days."}

  - name: RequestsFail
    interval: 1m
    input_series:
      - {series: 'chatnode_request_errors_total{job="chat",instance="n1",fault="service"}', values: 0+10x20}
      - {series: 'chatnode_requests_total{job="chat",instance="n1"}', values: 0+100x20}
      - {series: 'chatnode_request_errors_total{job="chat",instance="n2",fault="client"}', values: 0+90x20}
      - {series: 'chatnode_requests_total{job="chat",instance="n2"}', values: 0+100x20}
    alert_rule_test:
      - {alertname: ChatnodeRequestsFail, eval_time: 4m}
      - alertname: ChatnodeRequestsFail
        eval_time: 10m
        exp_alerts:
          - exp_labels: {job: chat, instance: n1, severity: critical}
            exp_annotations: {summary: "More than 5% of the requests to n1 fail with a server error."}

  - name: RequestsSlow
    interval: 1m
    input_series:
      - {series: 'chatnode_request_seconds_bucket{job="chat",instance="n1",kind="read",le="1"}', values: 0+90x30}
      - {series: 'chatnode_request_seconds_bucket{job="chat",instance="n1",kind="read",le="2.5"}', values: 0+100x30}
      - {series: 'chatnode_request_seconds_bucket{job="chat",instance="n1",kind="read",le="+Inf"}', values: 0+100x30}
    alert_rule_test:
      - {alertname: ChatnodeRequestsSlow, eval_time: 9m}
      - alertname: ChatnodeRequestsSlow
        eval_time: 15m
        exp_alerts:
          - exp_labels: {job: chat, instance: n1, kind: read, severity: warning}
            exp_annotations: {summary: "The p99 latency of read requests on n1 is above 1 second."}

  - name: CommitsSlow
    interval: 1m
    input_series:
      - {series: 'chatnode_commit_seconds_bucket{job="chat",instance="n1",le="0.256"}', values: 0+90x30}
      - {series: 'chatnode_commit_seconds_bucket{job="chat",instance="n1",le="0.512"}', values: 0+100x30}
      - {series: 'chatnode_commit_seconds_bucket{job="chat",instance="n1",le="+Inf"}', values: 0+100x30}
    alert_rule_test:
      - {alertname: ChatnodeCommitsSlow, eval_time: 9m}
      - alertname: ChatnodeCommitsSlow
        eval_time: 15m
        exp_alerts:
          - exp_labels: {job: chat, instance: n1, severity: warning}
            exp_annotations: {summary: "The p99 Raft commit latency on n1 is above 250 ms."}

  - name: ConnectionsRunOut
    interval: 1m
    input_series:
      - {series: 'chatnode_client_connections{job="chat",instance="n1"}', values: 950x20}
      - {series: 'chatnode_client_connections_max{job="chat",instance="n1"}', values: 1000x20}
    alert_rule_test:
      - {alertname: ChatnodeConnectionsRunOut, eval_time: 4m}
      - alertname: ChatnodeConnectionsRunOut
        eval_time: 6m
        exp_alerts:
          - exp_labels: {job: chat, instance: n1, severity: warning}
            exp_annotations: {summary: "n1 is using more than 90% of its client connection limit."}

  - name: MixedVersions
    interval: 1m
    input_series:
      - {series: 'chatnode_build_info{job="chat",instance="n1",version="v0.2.0"}', values: 1x1500}
      - {series: 'chatnode_build_info{job="chat",instance="n2",version="v0.3.0"}', values: 1x1500}
    alert_rule_test:
      - {alertname: ChatnodeMixedVersions, eval_time: 23h}
      - alertname: ChatnodeMixedVersions
        eval_time: 1441m
        exp_alerts:
          - exp_labels: {job: chat, severity: warning}
            exp_annotations: {summary: "The cluster has been running more than one chatnode version for a day."}

  - name: CertificateEnds
    interval: 1m
    input_series:
      - {series: 'chatnode_certificate_expiry_timestamp_seconds{job="chat",instance="n1",certificate="client"}', values: 1000000x20}
      - {series: 'chatnode_certificate_expiry_timestamp_seconds{job="chat",instance="n1",certificate="peer"}', values: 2000000x20}
    alert_rule_test:
      - {alertname: ChatnodeCertificateEnds, eval_time: 9m}
      - alertname: ChatnodeCertificateEnds
        eval_time: 11m
        exp_alerts:
          - exp_labels: {job: chat, instance: n1, certificate: client, severity: warning}
            exp_annotations: {summary: "The client certificate of n1 expires within 14 days."}

  - name: BackupOld
    interval: 1m
    input_series:
      - {series: 'chatnode_backup_last_success_timestamp_seconds{job="chat",instance="n1"}', values: 3600x1700}
      - {series: 'chatnode_backup_last_success_timestamp_seconds{job="chat",instance="n2"}', values: 0x1700}
    alert_rule_test:
      - {alertname: ChatnodeBackupOld, eval_time: 27h}
      - alertname: ChatnodeBackupOld
        eval_time: 28h
        exp_alerts:
          - exp_labels: {job: chat, severity: warning}
            exp_annotations: {summary: "No backup has succeeded for 26 hours."}

  - name: BackupDamaged # n2 is down while the next backup reports that all is well
    interval: 1m
    input_series:
      - {series: 'chatnode_backup_damaged_objects{job="chat",instance="n1"}', values: 2x10 0x10}
      - {series: 'chatnode_backup_damaged_objects{job="chat",instance="n2"}', values: 2x21}
      - {series: 'chatnode_backup_damaged_objects{job="chat",instance="new"}', values: 0x21}
      - {series: 'chatnode_backup_last_verification_timestamp_seconds{job="chat",instance="n1"}', values: 1000x10 9000x10}
      - {series: 'chatnode_backup_last_verification_timestamp_seconds{job="chat",instance="n2"}', values: 1001x21}
      - {series: 'chatnode_backup_last_verification_timestamp_seconds{job="chat",instance="new"}', values: 0x21}
    alert_rule_test:
      - {alertname: ChatnodeBackupDamaged, eval_time: 4m}
      - alertname: ChatnodeBackupDamaged
        eval_time: 6m
        exp_alerts:
          - exp_labels: {job: chat, severity: warning}
            exp_annotations: {summary: "Backups need 2 damaged objects that have not been repaired."}
      - {alertname: ChatnodeBackupDamaged, eval_time: 12m}

  - name: BackupRepaired # n2 is down while the next backup reports that all is well
    interval: 1m
    input_series:
      - {series: 'chatnode_backup_repaired_destinations{job="chat",instance="n1"}', values: 2x10 0x10}
      - {series: 'chatnode_backup_repaired_destinations{job="chat",instance="n2"}', values: 2x21}
      - {series: 'chatnode_backup_repaired_destinations{job="chat",instance="new"}', values: 0x21}
      - {series: 'chatnode_backup_last_verification_timestamp_seconds{job="chat",instance="n1"}', values: 1000x10 9000x10}
      - {series: 'chatnode_backup_last_verification_timestamp_seconds{job="chat",instance="n2"}', values: 1001x21}
      - {series: 'chatnode_backup_last_verification_timestamp_seconds{job="chat",instance="new"}', values: 0x21}
    alert_rule_test:
      - {alertname: ChatnodeBackupRepaired, eval_time: 4m}
      - alertname: ChatnodeBackupRepaired
        eval_time: 6m
        exp_alerts:
          - exp_labels: {job: chat, severity: warning}
            exp_annotations: {summary: "A backup has found and repaired damage in its destination."}
      - {alertname: ChatnodeBackupRepaired, eval_time: 12m}

  - name: BackupForked # n2 is down while the next backup reports that all is well
    interval: 1m
    input_series:
      - {series: 'chatnode_backup_forked_destinations{job="chat",instance="n1"}', values: 2x10 0x10}
      - {series: 'chatnode_backup_forked_destinations{job="chat",instance="n2"}', values: 2x21}
      - {series: 'chatnode_backup_forked_destinations{job="chat",instance="new"}', values: 0x21}
      - {series: 'chatnode_backup_last_verification_timestamp_seconds{job="chat",instance="n1"}', values: 1000x10 9000x10}
      - {series: 'chatnode_backup_last_verification_timestamp_seconds{job="chat",instance="n2"}', values: 1001x21}
      - {series: 'chatnode_backup_last_verification_timestamp_seconds{job="chat",instance="new"}', values: 0x21}
    alert_rule_test:
      - {alertname: ChatnodeBackupForked, eval_time: 4m}
      - alertname: ChatnodeBackupForked
        eval_time: 6m
        exp_alerts:
          - exp_labels: {job: chat, severity: warning}
            exp_annotations: {summary: "A backup destination has backups of two histories of the cluster."}
      - {alertname: ChatnodeBackupForked, eval_time: 12m}

  - name: BackupTestFailed # n2 is down while the next backup reports that all is well
    interval: 1m
    input_series:
      - {series: 'chatnode_backup_failed_tests{job="chat",instance="n1"}', values: 2x10 0x10}
      - {series: 'chatnode_backup_failed_tests{job="chat",instance="n2"}', values: 2x21}
      - {series: 'chatnode_backup_failed_tests{job="chat",instance="new"}', values: 0x21}
      - {series: 'chatnode_backup_last_verification_timestamp_seconds{job="chat",instance="n1"}', values: 1000x10 9000x10}
      - {series: 'chatnode_backup_last_verification_timestamp_seconds{job="chat",instance="n2"}', values: 1001x21}
      - {series: 'chatnode_backup_last_verification_timestamp_seconds{job="chat",instance="new"}', values: 0x21}
    alert_rule_test:
      - {alertname: ChatnodeBackupTestFailed, eval_time: 4m}
      - alertname: ChatnodeBackupTestFailed
        eval_time: 6m
        exp_alerts:
          - exp_labels: {job: chat, severity: warning}
            exp_annotations: {summary: "The latest restore test of the backups has failed."}
      - {alertname: ChatnodeBackupTestFailed, eval_time: 12m}

  - name: ErasureAtRisk
    interval: 1m
    input_series:
      - {series: 'chatnode_erasures_oldest_seconds{job="chat",instance="n1"}', values: 75000+60x30}
      - {series: 'chatnode_erase_within_seconds{job="chat",instance="n1"}', values: 86400x30}
    alert_rule_test:
      - {alertname: ChatnodeErasureAtRisk, eval_time: 10m}
      - alertname: ChatnodeErasureAtRisk
        eval_time: 13m
        exp_alerts:
          - exp_labels: {job: chat, instance: n1, severity: warning}
            exp_annotations: {summary: "n1 is running out of time to purge deleted messages from disk (storage.erase_within)."}

  - name: ErasureAtRiskInTheSearchIndex
    interval: 1m
    input_series:
      - {series: 'chatnode_search_index_behind_seconds{job="chat",instance="n1"}', values: 31800+60x30}
      - {series: 'chatnode_erase_within_seconds{job="chat",instance="n1"}', values: 86400x30}
    alert_rule_test:
      - {alertname: ChatnodeErasureAtRisk, eval_time: 10m}
      - alertname: ChatnodeErasureAtRisk
        eval_time: 13m
        exp_alerts:
          - exp_labels: {job: chat, instance: n1, severity: warning}
            exp_annotations: {summary: "n1 is running out of time to purge deleted messages from disk (storage.erase_within)."}

  - name: ErasureOverdue
    interval: 1m
    input_series:
      - {series: 'chatnode_erasures_oldest_seconds{job="chat",instance="n1"}', values: 86000+60x30}
      - {series: 'chatnode_erase_within_seconds{job="chat",instance="n1"}', values: 86400x30}
    alert_rule_test:
      - {alertname: ChatnodeErasureOverdue, eval_time: 15m}
      - alertname: ChatnodeErasureOverdue
        eval_time: 20m
        exp_alerts:
          - exp_labels: {job: chat, instance: n1, severity: warning}
            exp_annotations: {summary: "n1 has not purged deleted messages from disk within storage.erase_within."}

  - name: FilesMissing
    interval: 1m
    input_series:
      - {series: 'chatnode_files_missing{job="chat",instance="n1"}', values: 2x70}
    alert_rule_test:
      - {alertname: ChatnodeFilesMissing, eval_time: 59m}
      - alertname: ChatnodeFilesMissing
        eval_time: 61m
        exp_alerts:
          - exp_labels: {job: chat, instance: n1, severity: warning}
            exp_annotations: {summary: "n1 is missing its copies of some attachments."}

  - name: BucketFailing
    interval: 1m
    input_series:
      - {series: 'chatnode_files_bucket_failing{job="chat",instance="n1"}', values: 1x20}
      - {series: 'chatnode_files_bucket_failing{job="chat",instance="n2"}', values: 1x5 0x15}
    alert_rule_test:
      - {alertname: ChatnodeBucketFailing, eval_time: 9m}
      - alertname: ChatnodeBucketFailing
        eval_time: 11m
        exp_alerts:
          - exp_labels: {job: chat, instance: n1, severity: warning}
            exp_annotations: {summary: "Requests from n1 to the S3 bucket for attachments are failing."}

  - name: ClockWrong
    interval: 1m
    input_series:
      - {series: 'chatnode_clock_offset_seconds{job="chat",instance="n1"}', values: 0x5 -60x5 0x10}
      - {series: 'chatnode_clock_disputed{job="chat",instance="n2"}', values: 0x5 1x5 0x10}
    alert_rule_test:
      - {alertname: ChatnodeClockWrong, eval_time: 5m}
      - alertname: ChatnodeClockWrong
        eval_time: 8m
        exp_alerts:
          - exp_labels: {job: chat, instance: n1, severity: warning}
            exp_annotations: {summary: "The clock of n1 disagrees with other nodes. Synchronize the clocks with NTP."}
          - exp_labels: {job: chat, instance: n2, severity: warning}
            exp_annotations: {summary: "The clock of n2 disagrees with other nodes. Synchronize the clocks with NTP."}
      - {alertname: ChatnodeClockWrong, eval_time: 15m}

  - name: ClockJumped
    interval: 1m
    input_series:
      - {series: 'chatnode_clock_step_seconds{job="chat",instance="n1"}', values: 600x5 86400x5}
    alert_rule_test:
      - {alertname: ChatnodeClockJumped, eval_time: 5m}
      - alertname: ChatnodeClockJumped
        eval_time: 8m
        exp_alerts:
          - exp_labels: {job: chat, severity: critical}
            exp_annotations:
              summary: "The cluster's time jumped. Unless the nodes were off for that long, correct their clocks before expired data is deleted."

  - name: LateRequests
    interval: 1m
    input_series:
      - {series: 'chatnode_late_requests_total{job="chat",instance="n1",outcome="rejected"}', values: 0x5 1x30}
      - {series: 'chatnode_late_requests_total{job="proxied",instance="n1",outcome="duplicate"}', values: 0x5 20x30}
      - {series: 'chatnode_late_requests_total{job="failover",instance="n1",outcome="duplicate"}', values: 0x5 3x30}
    alert_rule_test:
      - {alertname: ChatnodeLateRequests, eval_time: 5m}
      - alertname: ChatnodeLateRequests
        eval_time: 8m
        exp_alerts:
          - exp_labels: {job: chat, severity: warning}
            exp_annotations: &late
              summary: "Requests arrive late and are ignored. Check the network between the nodes, their disks and the timeouts of proxies."
          - exp_labels: {job: proxied, severity: warning}
            exp_annotations: *late
      - {alertname: ChatnodeLateRequests, eval_time: 25m}

  - name: EmailFailing
    interval: 1m
    input_series:
      - {series: 'chatnode_email_attempts_total{job="chat",instance="n1",result="failed"}', values: 0+1x20}
      - {series: 'chatnode_email_attempts_total{job="chat",instance="n1",result="sent"}', values: 7x20}
      - {series: 'chatnode_email_attempts_total{job="chat",instance="n2",result="denied"}', values: 0+1x20}
      - {series: 'chatnode_email_attempts_total{job="chat",instance="n2",result="sent"}', values: 0+1x20}
      - {series: 'chatnode_email_attempts_total{job="chat",instance="n3",result="failed"}', values: 0 1x19}
      - {series: 'chatnode_email_attempts_total{job="chat",instance="n3",result="rejected"}', values: 0+1x20}
      - {series: 'chatnode_email_failing{job="chat",instance="n1"}', values: 1x20}
      - {series: 'chatnode_email_failing{job="chat",instance="n3"}', values: 1x7 0x12}
      - {series: 'chatnode_email_failing{job="chat",instance="n4"}', values: 1x20}
    alert_rule_test:
      - {alertname: ChatnodeEmailFailing, eval_time: 9m}
      - alertname: ChatnodeEmailFailing
        eval_time: 15m
        exp_alerts:
          - exp_labels: {job: chat, instance: n1, severity: warning}
            exp_annotations: {summary: "n1 cannot send email."}
          - exp_labels: {job: chat, instance: n4, severity: warning}
            exp_annotations: {summary: "n4 cannot send email."}

  - name: PushWaits
    interval: 1m
    input_series:
      - {series: 'chatnode_push_oldest_seconds{job="chat",instance="n1",kind="fcm"}', values: 700x20}
      - {series: 'chatnode_push_oldest_seconds{job="chat",instance="n1",kind="hook"}', values: 700x20}
    alert_rule_test:
      - {alertname: ChatnodePushWaits, eval_time: 4m}
      - alertname: ChatnodePushWaits
        eval_time: 6m
        exp_alerts:
          - exp_labels: {job: chat, instance: n1, kind: fcm, severity: warning}
            exp_annotations: {summary: "Push notifications (fcm) on n1 have been waiting for more than ten minutes."}

  - name: WebhookLagging
    interval: 1m
    input_series:
      - {series: 'chatnode_webhook_lag_seconds{job="chat",instance="n1",webhook="archive"}', values: 400x2 stale}
      - {series: 'chatnode_webhook_lag_seconds{job="chat",instance="n2",webhook="archive"}', values: _x3 600x20}
      - {series: 'chatnode_webhook_lag_seconds{job="chat",instance="n1",webhook="search"}', values: 2x20}
    alert_rule_test:
      - {alertname: ChatnodeWebhookLagging, eval_time: 4m}
      - alertname: ChatnodeWebhookLagging
        eval_time: 6m
        exp_alerts:
          - exp_labels: {job: chat, webhook: archive, severity: warning}
            exp_annotations: {summary: "The cluster webhook archive is more than five minutes behind."}

  - name: WebhookStopped
    interval: 1m
    input_series:
      - {series: 'chatnode_webhook_stopped_lanes{job="chat",instance="n1",webhook="archive"}', values: 0x2 1x10}
      - {series: 'chatnode_webhook_stopped_lanes{job="chat",instance="n1",webhook="search"}', values: 0x20}
    alert_rule_test:
      - {alertname: ChatnodeWebhookStopped, eval_time: 3m}
      - alertname: ChatnodeWebhookStopped
        eval_time: 5m
        exp_alerts:
          - exp_labels: {job: chat, webhook: archive, severity: warning}
            exp_annotations: {summary: "The cluster webhook archive has stopped, and delivers again only after an operator resumes it."}
