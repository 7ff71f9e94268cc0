# Alerts that need action. Each summary says what to do. See docs/operate/monitoring.md.
groups:
  - name: millrace
    rules:
      - alert: MillraceNodeDown
        expr: up{job="millrace"} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} does not answer. Start it, or check the end of its log; the other nodes take over its topic partitions."

      - alert: MillraceNodeNotReady
        expr: millrace_ready == 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Queries at {{ $labels.instance }} miss rows. Ask its /ready, which names what is missing, and keep queries away until it answers Ok."

      - alert: MillraceConsumerStalled
        expr: millrace_kafka_stalled_seconds > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.database }}.{{ $labels.table }} has made no progress for {{ $value | humanizeDuration }} although messages wait. Look at state_reason in system.kafka_consumers on {{ $labels.instance }}, which names the topic partition and the cause."

      - alert: MillraceLagGrowing
        expr: delta(millrace_kafka_lag_seconds[15m]) > 300 and millrace_kafka_lag_seconds > 600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.database }}.{{ $labels.table }} falls behind in partition {{ $labels.partition }} of {{ $labels.topic }}. Look at state and exceptions in system.kafka_consumers on {{ $labels.instance }}; if it is just slow, add nodes or consumers."

      # By time: more than 70 % of the retention has passed. By size: the topic will have deleted up to here in four hours.
      - alert: MillraceUnreadMessagesEnd
        expr: >-
          millrace_kafka_lag_seconds / (millrace_kafka_lag_seconds + millrace_kafka_retention_left_seconds) > 0.7
          or (predict_linear(millrace_kafka_retention_left_messages[1h], 4 * 3600) < 0 and millrace_kafka_lag_seconds > 600)
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Topic {{ $labels.topic }} will soon delete messages of partition {{ $labels.partition }} that {{ $labels.database }}.{{ $labels.table }} has not read. Raise the topic's retention.ms and retention.bytes now, then find out why the consumer is behind."

      # Over all nodes, because a gap is often found by the next owner of the topic partition.
      - alert: MillraceMessagesMissed
        expr: >-
          max without (instance) (millrace_kafka_messages_total{outcome="missed"})
          - min without (instance) (min_over_time(millrace_kafka_messages_total{outcome="missed"}[1h])) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.database }}.{{ $labels.table }} has not read some messages of partition {{ $labels.partition }} of {{ $labels.topic }}. Look at gaps.reason in system.kafka_ledger to see whether retention or a seek was the cause."

      - alert: MillraceZooKeeperAway
        expr: ClickHouseMetrics_ZooKeeperSession == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has no connection to ZooKeeper, so it cannot insert; queries still work. Restore ZooKeeper or the network; the node reconnects automatically."

      - alert: MillraceLinkFailing
        expr: millrace_link_failures > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} knows of a failing link, disk or clock. The other nodes go on, with less reserve. system.warnings names it."

      - alert: MillraceViewFailing
        expr: millrace_view_refresh_failing == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The view {{ $labels.database }}.{{ $labels.table }} cannot be refreshed, and shows its last result. system.view_refreshes has the error."

      - alert: MillraceDiskFilling
        expr: ClickHouseAsyncMetrics_DiskAvailable_default / ClickHouseAsyncMetrics_DiskTotal_default < 0.15
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The data directory's disk of {{ $labels.instance }} has {{ $value | humanizePercentage }} left. Drop old tables or give it a larger disk; when it is full the node cannot insert."

      - alert: MillraceColdDiskAway
        expr: millrace_cold_disks_away > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot reach a cold disk, so queries of its parts fail there. system.warnings has the cause: check the network, the bucket and the disk's keys."

      - alert: MillraceMovesFailing
        expr: increase(millrace_disk_move_failures_total[10m]) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} keeps failing to move parts to a cold disk, so its own disk fills up. system.warnings has the table and the cause."

      - alert: MillraceColdDeletionHeld
        expr: millrace_cold_deletion_held_seconds > 86400
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has kept objects on disk {{ $labels.disk }} that may be unneeded for {{ $value | humanizeDuration }}, so the bucket grows. system.warnings there says why, and what ends it."

      - alert: MillraceReplicationBehind
        expr: millrace_replication_delay_seconds > 600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has waited {{ $value | humanizeDuration }} for a part of {{ $labels.database }}.{{ $labels.table }}. system.replication_queue there shows the last error and which node has the part: start that node."

      - alert: MillracePartsLost
        expr: millrace_lost_parts > 0 or round(increase(ClickHouseProfileEvents_ReplicatedDataLoss[1h])) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "No node has a good copy of {{ $value }} parts{{ if $labels.table }} of {{ $labels.database }}.{{ $labels.table }}{{ end }}, and query results omit their rows. Put a copy from a backup into store/quarantine of a node, or read the messages again that system.replication_queue names."

      - alert: MillraceIcebergLate
        expr: millrace_iceberg_overdue_seconds > 600
        labels: {severity: warning}
        annotations:
          summary: "Rows of {{ $labels.database }}.{{ $labels.table }} should have been in their Iceberg table for {{ $value | humanizeDuration }}. Look at reason in system.iceberg_outboxes; reading from Kafka stops when the outbox is full."

      - alert: MillraceBackupOld
        expr: millrace_backup_age_seconds{made_by="schedule"} / ignoring (made_by) millrace_backup_schedule_interval_seconds > 2
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "The last good scheduled backup is {{ $value | humanize }} times as old as the time between two backups. system.backups on {{ $labels.instance }} shows what has failed, or is still running."

      - alert: MillraceBackupFailing
        expr: millrace_backup_schedule_failing == 1
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "The schedule of backups fails. system.warnings on {{ $labels.instance }} says why; put that right, and the schedule tries again by itself."

      - alert: MillraceCertificateEnds
        expr: (millrace_certificate_end_seconds - time()) / 86400 < 14
        labels: {severity: warning}
        annotations:
          summary: "The certificate that {{ $labels.instance }} shows as a {{ $labels.side }} expires in {{ $value | humanize }} days. Replace it; no restart is needed."
