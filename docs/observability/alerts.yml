# One job for each cluster; its name begins with "nexus".
groups:
  - name: nexus
    interval: 5s
    rules:
      - alert: NexusQuorumLost
        expr: max by (job) (nexus_cluster_quorum) == 0
        for: 10s
        labels: {severity: critical}
        annotations:
          summary: "No node sees a healthy majority of voters: writes are down"
          runbook: docs/observability/RUNBOOKS.md#nexusquorumlost
      - alert: NexusNoLeader
        expr: sum by (job) (nexus_raft_leading) == 0
        for: 10s
        labels: {severity: critical}
        annotations:
          summary: "No node leads: writes are down"
          runbook: docs/observability/RUNBOOKS.md#nexusnoleader
      - alert: NexusClusterUnreachable
        expr: max by (job) (up{job=~"nexus.*"}) == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "No node can be scraped"
          runbook: docs/observability/RUNBOOKS.md#nexusclusterunreachable
      - alert: NexusNodeDown
        expr: up{job=~"nexus.*"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot be scraped"
          runbook: docs/observability/RUNBOOKS.md#nexusnodedown
      - alert: NexusVoterUnhealthy
        expr: min by (job, peer) (nexus_peer_healthy and nexus_peer_voter == 1) == 0
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: "Voter {{ $labels.peer }} does not answer or takes no log"
          runbook: docs/observability/RUNBOOKS.md#nexusvoterunhealthy
      - alert: NexusNoSpareVoter
        expr: max by (job) (nexus_cluster_failures_tolerated) == 0 and max by (job) (nexus_cluster_voters) > 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The cluster tolerates no further failure"
          runbook: docs/observability/RUNBOOKS.md#nexusnosparevoter
      - alert: NexusNodeStale
        expr: nexus_registry_age_seconds > 5 or nexus_stale == 1
        for: 10s
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is not up to date with a leader"
          runbook: docs/observability/RUNBOOKS.md#nexusnodestale
      - alert: NexusNodeBehind
        expr: max by (job, peer) (nexus_peer_lag_entries) > 10000
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.peer }} is {{ $value }} entries behind"
          runbook: docs/observability/RUNBOOKS.md#nexusnodebehind
      - alert: NexusDiskFilling
        expr: (nexus_disk_free_bytes - nexus_disk_needed_bytes) / (nexus_disk_total_bytes - nexus_disk_needed_bytes) < 0.2 or nexus_disk_free_bytes / nexus_disk_total_bytes < 0.2
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Less than 20 % of the space for data on {{ $labels.instance }} is left"
          runbook: docs/observability/RUNBOOKS.md#nexusdiskfilling
      - alert: NexusDiskShort
        expr: nexus_disk_short == 1
        for: 0s
        labels: {severity: critical}
        annotations:
          summary: "The disk of {{ $labels.instance }} is below its reserve: data cannot grow"
          runbook: docs/observability/RUNBOOKS.md#nexusdiskshort
      - alert: NexusSlowDisk
        expr: histogram_quantile(0.99, rate(nexus_raft_sync_seconds_bucket[5m])) > 0.25
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} syncs its log slowly"
          runbook: docs/observability/RUNBOOKS.md#nexusslowdisk
      - alert: NexusAuditRefusing
        expr: nexus_audit_refusing == 1
        for: 0s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot write its audit log"
          runbook: docs/observability/RUNBOOKS.md#nexusauditrefusing
      - alert: NexusClockOff
        expr: abs(nexus_clock_offset_seconds) > 0.5
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The clock of {{ $labels.instance }} is off"
          runbook: docs/observability/RUNBOOKS.md#nexusclockoff
      - alert: NexusClusterTimeOff
        expr: nexus_cluster_time_offset_seconds > 15 or nexus_cluster_time_offset_seconds < -600
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The cluster's time differs from the clocks, as {{ $labels.instance }} sees them"
          runbook: docs/observability/RUNBOOKS.md#nexusclustertimeoff
      - alert: NexusCertificateExpiring
        expr: nexus_certificate_days_left < 30
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The {{ $labels.certificate }} certificate of {{ $labels.instance }} expires within 30 days"
          runbook: docs/observability/RUNBOOKS.md#nexuscertificateexpiring
      - alert: NexusHubNotFresh
        expr: nexus_hub_state{state="fresh"} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has no fresh data from HiveHub"
          runbook: docs/observability/RUNBOOKS.md#nexushubnotfresh
      - alert: NexusUsageRefused
        expr: max by (job) (nexus_hub_reports_refused) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "HiveHub refuses usage reports: that usage is not billed"
          runbook: docs/observability/RUNBOOKS.md#nexususagerefused
      - alert: NexusHubMissing
        expr: nexus_hub_missing == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has no hub, but its cluster has had one"
          runbook: docs/observability/RUNBOOKS.md#nexushubmissing
      - alert: NexusSettingsDiffer
        expr: max by (job) (nexus_settings_differing) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "Nodes differ in settings that must be equal"
          runbook: docs/observability/RUNBOOKS.md#nexussettingsdiffer
      - alert: NexusArchiveFailing
        expr: nexus_archive_failing == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot write its log archive"
          runbook: docs/observability/RUNBOOKS.md#nexusarchivefailing
      - alert: NexusErasureOverdue
        expr: nexus_erasure_overdue == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} holds deleted data past its deadline"
          runbook: docs/observability/RUNBOOKS.md#nexuserasureoverdue
      - alert: NexusBackupFailing
        expr: nexus_backup_failing == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot use the backup target, or its backup has failed"
          runbook: docs/observability/RUNBOOKS.md#nexusbackupfailing
      - alert: NexusBackupOverdue
        expr: max by (job) (nexus_backup_age_seconds) and min by (job) (nexus_backup_overdue_seconds) > 3600
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "A backup is over an hour late; {{ if lt $value 0.0 }}none is known{{ else }}the last good one is {{ $value | humanizeDuration }} old{{ end }}"
          runbook: docs/observability/RUNBOOKS.md#nexusbackupoverdue
      - alert: NexusRestorePointOld
        expr: max by (job) (nexus_backup_restorable_timestamp_seconds) and min by (job) (nexus_backup_archive_lag_seconds) > 60
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Nothing after {{ $value | humanizeTimestamp }} can be restored from the backup target"
          runbook: docs/observability/RUNBOOKS.md#nexusrestorepointold
      - alert: NexusDataDiffers
        expr: nexus_digests_differ == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Nodes hold different data"
          runbook: docs/observability/RUNBOOKS.md#nexusdatadiffers
      - alert: NexusExpiryPaused
        expr: max by (job) (nexus_expiry_cluster_paused) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "No data expires in the cluster"
          runbook: docs/observability/RUNBOOKS.md#nexusexpirypaused
      - alert: NexusExpiryPausedInDatabases
        expr: min by (job) (nexus_expiry_paused_databases) > 0
        for: 24h
        labels: {severity: warning}
        annotations:
          summary: "No data expires in {{ $value }} databases with rules"
          runbook: docs/observability/RUNBOOKS.md#nexusexpirypausedindatabases
      - alert: NexusExpiryOverdue
        expr: min by (job) (nexus_expiry_overdue_seconds) > 7200 unless max by (job) (nexus_expiry_cluster_paused) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Data that expired {{ $value | humanizeDuration }} ago is not deleted"
          runbook: docs/observability/RUNBOOKS.md#nexusexpiryoverdue
      - alert: NexusUnreadableCommands
        expr: increase(nexus_unreadable_commands_total[10m]) > 0
        for: 0s
        labels: {severity: warning}
        annotations:
          summary: "A command in the log had no effect"
          runbook: docs/observability/RUNBOOKS.md#nexusunreadablecommands
      - alert: NexusSlowRequests
        expr: |
          histogram_quantile(0.99, sum by (job, le, function, frontend) (
            label_replace(rate(nexus_request_seconds_bucket{function=~"cypher.*"}[5m]), "frontend", "HTTP", "", "")
            or label_replace(rate(nexus_bolt_statement_seconds_bucket{function=~"cypher.*"}[5m]), "frontend", "Bolt", "", "")
            or label_replace(rate(nexus_rpc_request_seconds_bucket{function=~"cypher.*"}[5m]), "frontend", "RPC", "", "")
          )) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "One {{ $labels.function }} in a hundred over {{ $labels.frontend }} takes more than a second"
          runbook: docs/observability/RUNBOOKS.md#nexusslowrequests
