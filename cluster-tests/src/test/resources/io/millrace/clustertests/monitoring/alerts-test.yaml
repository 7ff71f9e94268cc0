# Read by `promtool test rules`: which alerts there are after an hour. Each group is one story.
rule_files:
  - alerts.yaml

evaluation_interval: 1m

tests:
  - name: all is well, with a busy consumer and a topic that deletes by time and by size
    interval: 1m
    input_series:
      - {series: 'up{job="millrace", instance="a"}', values: '1x120'}
      - {series: 'millrace_ready{instance="a"}', values: '1x120'}
      - {series: 'millrace_kafka_lag_seconds{topic="t"}', values: '2x120'}
      - {series: 'millrace_kafka_stalled_seconds{table="q"}', values: '0x120'}
      - {series: 'millrace_kafka_retention_left_seconds{topic="t"}', values: '86398x120'}
      - {series: 'millrace_kafka_retention_left_messages{topic="t"}', values: '1000x120'}
      - {series: 'ClickHouseMetrics_ZooKeeperSession{instance="a"}', values: '1x120'}
      - {series: 'ClickHouseAsyncMetrics_DiskAvailable_default{instance="a"}', values: '50x120'}
      - {series: 'ClickHouseAsyncMetrics_DiskTotal_default{instance="a"}', values: '100x120'}
      - {series: 'millrace_replication_delay_seconds{table="x"}', values: '1x120'}
      - {series: 'millrace_lost_parts{table="x"}', values: '0x120'}
      - {series: 'millrace_link_failures{instance="a"}', values: '0x120'}
      - {series: 'millrace_view_refresh_failing{table="v"}', values: '0x120'}
      - {series: 'millrace_cold_disks_away{instance="a"}', values: '0x120'}
      - {series: 'millrace_disk_move_failures_total{instance="a"}', values: '0x40 3x80'}
      - {series: 'millrace_cold_deletion_held_seconds{instance="a", disk="s3"}', values: '0+60x120'}
      - {series: 'millrace_certificate_end_seconds{side="server"}', values: '1300000x120'}
      - {series: 'millrace_backup_age_seconds{made_by="schedule"}', values: '90000x120'}
      - {series: 'millrace_backup_age_seconds{made_by="statement"}', values: '9000000x120'}
      - {series: 'millrace_backup_schedule_interval_seconds', values: '86400x120'}
      - {series: 'millrace_backup_schedule_failing', values: '0x120'}
    promql_expr_test:
      - {expr: 'count(ALERTS) or vector(0)', eval_time: 1h, exp_samples: [{labels: '{}', value: 0}]}

  - name: all is wrong
    interval: 1m
    input_series:
      - {series: 'up{job="millrace", instance="a"}', values: '0x120'}
      - {series: 'millrace_ready{instance="b"}', values: '0x120'}
      - {series: 'ClickHouseMetrics_ZooKeeperSession{instance="b"}', values: '0x120'}
      - {series: 'ClickHouseAsyncMetrics_DiskAvailable_default{instance="b"}', values: '14x120'}
      - {series: 'ClickHouseAsyncMetrics_DiskTotal_default{instance="b"}', values: '100x120'}
      - {series: 'millrace_replication_delay_seconds{table="x"}', values: '0+60x120'}
      - {series: 'millrace_lost_parts{table="x"}', values: '1x120'}
      - {series: 'millrace_iceberg_overdue_seconds{table="x"}', values: '0+60x120'}
      - {series: 'millrace_link_failures{instance="a"}', values: '1x120'}
      - {series: 'millrace_view_refresh_failing{table="v"}', values: '1x120'}
      - {series: 'millrace_cold_disks_away{instance="b"}', values: '1x120'}
      - {series: 'millrace_disk_move_failures_total{instance="b"}', values: '0+1x120'}
      - {series: 'millrace_cold_deletion_held_seconds{instance="b", disk="s3"}', values: '86400+60x120'}
      - {series: 'millrace_certificate_end_seconds{side="server"}', values: '1000000x120'}
      - {series: 'millrace_backup_age_seconds{made_by="schedule"}', values: '180000+60x120'}
      - {series: 'millrace_backup_age_seconds{made_by="statement"}', values: '9000000x120'}
      - {series: 'millrace_backup_schedule_interval_seconds', values: '86400x120'}
      - {series: 'millrace_backup_schedule_failing', values: '1x120'}
      # Nothing is committed: the lag grows by a minute each minute.
      - {series: 'millrace_kafka_stalled_seconds{table="q"}', values: '0+60x120'}
      - {series: 'millrace_kafka_lag_seconds{topic="t"}', values: '0+60x120'}
      - {series: 'millrace_kafka_retention_left_seconds{topic="t"}', values: '4500-60x120'}
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 1h
        exp_samples:
          - {labels: '{alertname="MillraceNodeDown"}', value: 1}
          - {labels: '{alertname="MillraceNodeNotReady"}', value: 1}
          - {labels: '{alertname="MillraceConsumerStalled"}', value: 1}
          - {labels: '{alertname="MillraceLagGrowing"}', value: 1}
          - {labels: '{alertname="MillraceUnreadMessagesEnd"}', value: 1}
          - {labels: '{alertname="MillraceZooKeeperAway"}', value: 1}
          - {labels: '{alertname="MillraceDiskFilling"}', value: 1}
          - {labels: '{alertname="MillraceLinkFailing"}', value: 1}
          - {labels: '{alertname="MillraceViewFailing"}', value: 1}
          - {labels: '{alertname="MillraceColdDiskAway"}', value: 1}
          - {labels: '{alertname="MillraceMovesFailing"}', value: 1}
          - {labels: '{alertname="MillraceColdDeletionHeld"}', value: 1}
          - {labels: '{alertname="MillraceReplicationBehind"}', value: 1}
          - {labels: '{alertname="MillracePartsLost"}', value: 1}
          - {labels: '{alertname="MillraceIcebergLate"}', value: 1}
          - {labels: '{alertname="MillraceBackupOld"}', value: 1}
          - {labels: '{alertname="MillraceBackupFailing"}', value: 1}
          - {labels: '{alertname="MillraceCertificateEnds"}', value: 1}

  - name: the next owner of a topic partition finds a gap
    interval: 1m
    input_series:
      - {series: 'millrace_kafka_messages_total{outcome="missed", topic="t", instance="a"}', values: '0x10'}
      - {series: 'millrace_kafka_messages_total{outcome="missed", topic="t", instance="b"}', values: '_x20 7x40'}
      - {series: 'millrace_kafka_messages_total{outcome="missed", topic="old", instance="a"}', values: '7x60'}
    promql_expr_test:
      - expr: 'count by (alertname, topic) (ALERTS{alertstate="firing"})'
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="MillraceMessagesMissed", topic="t"}', value: 1}

  - name: a topic that deletes by size comes closer to a consumer that is behind
    interval: 1m
    input_series:
      - {series: 'millrace_kafka_lag_seconds{topic="t"}', values: '3600x120'}
      - {series: 'millrace_kafka_retention_left_messages{topic="t"}', values: '20000-100x120'}
    promql_expr_test:
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 1h
        exp_samples:
          - {labels: 'ALERTS{alertname="MillraceUnreadMessagesEnd", alertstate="firing", severity="critical", topic="t"}', value: 1}
