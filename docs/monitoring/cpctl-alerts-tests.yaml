# Run by `promtool test rules cpctl-alerts-tests.yaml` and by the project's tests.
rule_files: [cpctl-alerts.yaml]
evaluation_interval: 1m
tests:

- name: a well control plane raises nothing
  interval: 1m
  input_series:
  - {series: 'cpctl_controlplane_condition{condition="Available",status="True",reason="AsExpected"}', values: '1x120'}
  - {series: 'cpctl_controlplane_condition{condition="Degraded",status="False",reason="AsExpected"}', values: '1x120'}
  - {series: 'cpctl_controlplane_condition{condition="SpecValid",status="True",reason="AsExpected"}', values: '1x120'}
  - {series: 'cpctl_operator_leader{instance="cp1"}', values: '1x120'}
  - {series: 'cpctl_operator_leader{instance="cp2"}', values: '0x120'}
  - {series: 'up{job="cpctl-agent",instance="cp1"}', values: '1x120'}
  - {series: 'cpctl_node_failed_revision{node="cp1"}', values: '0x120'}
  - {series: 'cpctl_node_target_revision{node="cp1"}', values: '5x120'}
  - {series: 'cpctl_rollout_phase{phase="settled"}', values: '1x120'}
  - {series: 'cpctl_rollout_phase{phase="gated"}', values: '0x120'}
  - {series: 'cpctl_rollout_phase{phase="paused"}', values: '0x120'}
  - {series: 'cpctl_node_last_heartbeat_timestamp_seconds{node="cp1"}', values: '0+60x120'}
  - {series: 'cpctl_agent_last_turn_timestamp_seconds{instance="cp1"}', values: '0+60x120'}
  - {series: 'cpctl_agent_api_reachable{instance="cp1"}', values: '1x120'}
  - {series: 'cpctl_agent_status_renewal_age_seconds{instance="cp1"}', values: '7x120'}
  - {series: 'cpctl_agent_status_renewal_age_seconds{instance="cp2"}', values: '3x60 700x60'}
  - {series: 'cpctl_component_ready{instance="cp1",component="etcd"}', values: '1x120'}
  - {series: 'cpctl_component_restarts{instance="cp1",component="etcd"}', values: '0x120'}
  - {series: 'cpctl_workqueue_retries_total{instance="cp1",controller="rollout"}', values: '3x120'}
  - {series: 'cpctl_etcd_has_quorum{instance="cp1"}', values: '1x120'}
  - {series: 'cpctl_etcd_member_healthy{instance="cp1",member="cp1"}', values: '1x120'}
  - {series: 'cpctl_etcd_leader_changes_total{instance="cp1"}', values: '2x120'}
  - {series: 'cpctl_etcd_member_db_size_bytes{instance="cp1",member="cp1"}', values: '100000000x120'}
  - {series: 'cpctl_etcd_member_db_in_use_bytes{instance="cp1",member="cp1"}', values: '90000000x120'}
  - {series: 'cpctl_etcd_quota_bytes', values: '2147483648x120'}
  - {series: 'cpctl_updates_last_look_timestamp_seconds', values: '0x60 3600x60'}
  - {series: 'cpctl_updates_missing_security_fixes', values: '0x120'}
  - {series: 'cpctl_backup_stale_timestamp_seconds', values: '7200x60 14400x60'}
  - {series: 'cpctl_backup_failures', values: '0x50 1x5 0x65'}
  - {series: 'cpctl_backup_drill_overdue_timestamp_seconds', values: '7200x60 14400x60'}
  - {series: 'cpctl_backup_drill_failures', values: '0x50 1x5 0x65'}
  - {series: 'cpctl_certificate_not_after_timestamp_seconds{instance="cp1",name="apiserver"}', values: '30000000x120'}
  promql_expr_test:
  - {expr: 'count(ALERTS)', eval_time: 110m, exp_samples: []}

- name: conditions
  interval: 1m
  input_series:
  - {series: 'cpctl_operator_leader{instance="cp1"}', values: '1x60'}
  - {series: 'cpctl_controlplane_condition{condition="Available",status="False",reason="EtcdWithoutQuorum"}', values: '1x60'}
  - {series: 'cpctl_controlplane_condition{condition="Degraded",status="True",reason="NodeSilent"}', values: '1x60'}
  - {series: 'cpctl_controlplane_condition{condition="SpecValid",status="False",reason="Invalid"}', values: '1x60'}
  - {series: 'cpctl_controlplane_condition{condition="ManifestsApplied",status="False",reason="ManifestsRefused"}', values: '1x60'}
  - {series: 'cpctl_controlplane_condition{condition="NodePoolsApplied",status="False",reason="PoolMissing"}', values: '1x60'}
  promql_expr_test:
  - expr: 'sort_desc(count by (alertname) (ALERTS{alertstate="firing"}))'
    eval_time: 5m
    exp_samples: [{labels: '{alertname="CpctlControlPlaneUnavailable"}', value: 1}]
  - expr: 'count(ALERTS{alertstate="firing"})'
    eval_time: 30m
    exp_samples: [{labels: '{}', value: 5}]
  - expr: 'ALERTS{alertname="CpctlControlPlaneDegraded",alertstate="firing"}'
    eval_time: 20m
    exp_samples: [{labels: 'ALERTS{alertname="CpctlControlPlaneDegraded",alertstate="firing",reason="NodeSilent",severity="warning"}', value: 1}]

- name: the endpoint fails for a moment and then for long, and a move waits
  interval: 1m
  input_series:
  - {series: 'cpctl_operator_leader{instance="cp1"}', values: '1x60'}
  - {series: 'cpctl_controlplane_condition{condition="EndpointReachable",status="False",reason="Unreachable"}', values: '1x3 stale _x5 1x50'}
  - {series: 'cpctl_controlplane_condition{condition="Progressing",status="True",reason="EndpointPending"}', values: '1x60'}
  promql_expr_test:
  - {expr: 'ALERTS{alertstate="firing"}', eval_time: 14m, exp_samples: []}
  - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
    eval_time: 30m
    exp_samples:
    - {labels: '{alertname="CpctlEndpointUnreachable"}', value: 1}
    - {labels: '{alertname="CpctlEndpointMoveStuck"}', value: 1}

- name: an operator leads and its status is refused
  interval: 10s
  input_series:
  - {series: 'cpctl_operator_leader{instance="cp1"}', values: '1x60'}
  - {series: 'cpctl_agent_status_renewal_age_seconds{instance="cp1"}', values: '4x5 10+10x20'}
  - {series: 'cpctl_agent_status_renewal_age_seconds{instance="cp2"}', values: '6x5 12+10x20'}
  promql_expr_test:
  - expr: 'ALERTS{alertstate="firing"}'
    eval_time: 3m
    exp_samples: [{labels: 'ALERTS{alertname="CpctlOperatorSilent",alertstate="firing",severity="critical"}', value: 1}]

- name: no operator leads, or none is there at all
  interval: 1m
  input_series:
  - {series: 'cpctl_operator_leader{instance="cp1"}', values: '0x20'}
  promql_expr_test:
  - expr: 'count by (alertname, severity) (ALERTS{alertstate="firing"})'
    eval_time: 10m
    exp_samples: [{labels: '{alertname="CpctlNoOperatorLeads",severity="critical"}', value: 1}]
  - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
    eval_time: 40m
    exp_samples: [{labels: '{alertname="CpctlNoOperatorLeads"}', value: 1}]

- name: a revision fails on its canary
  interval: 1m
  input_series:
  - {series: 'cpctl_operator_leader{instance="cp1"}', values: '1x60'}
  - {series: 'cpctl_node_failed_revision{node="cp1"}', values: '5x60'}
  - {series: 'cpctl_node_target_revision{node="cp1"}', values: '5x30 6x30'}
  - {series: 'cpctl_node_failed_revision{node="cp2"}', values: '3x60'}
  - {series: 'cpctl_node_target_revision{node="cp2"}', values: '4x60'}
  alert_rule_test:
  - alertname: CpctlRevisionFailed
    eval_time: 10m
    exp_alerts:
    - exp_labels: {severity: warning, node: cp1}
      exp_annotations:
        summary: Revision 5 failed on cp1
        description: The node runs its last good revision again. No other node receives the failed one.
        runbook: "`cpctl rollout status` shows the component, its exit code and last log lines. Correct the spec. If the cause is outside of the spec, correct it and run `cpctl rollout retry`."
        runbook_page: docs/troubleshooting.md#cpctlrevisionfailed
  - {alertname: CpctlRevisionFailed, eval_time: 50m, exp_alerts: []}

- name: rollouts that do not get on
  interval: 1m
  input_series:
  - {series: 'cpctl_operator_leader{instance="cp1"}', values: '1x1600'}
  - {series: 'cpctl_rollout_started_timestamp_seconds', values: '0x1600'}
  - {series: 'cpctl_rollout_phase{phase="gated"}', values: '1x100 0x1500'}
  - {series: 'cpctl_rollout_phase{phase="paused"}', values: '0x100 1x1500'}
  promql_expr_test:
  - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
    eval_time: 30m
    exp_samples: [{labels: '{alertname="CpctlRolloutGated"}', value: 1}]
  - expr: 'count(ALERTS{alertstate="firing",alertname="CpctlRolloutSlow"})'
    eval_time: 80m
    exp_samples: [{labels: '{}', value: 1}]
  - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
    eval_time: 200m
    exp_samples: []
  - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
    eval_time: 1590m
    exp_samples: [{labels: '{alertname="CpctlRolloutPaused"}', value: 1}]

- name: a node goes silent
  interval: 1m
  input_series:
  - {series: 'cpctl_operator_leader{instance="cp1"}', values: '1x60'}
  - {series: 'cpctl_node_last_heartbeat_timestamp_seconds{node="cp1"}', values: '0+60x60'}
  - {series: 'cpctl_node_last_heartbeat_timestamp_seconds{node="cp2"}', values: '0+60x10 600x50'}
  - {series: 'cpctl_node_last_heartbeat_timestamp_seconds{node="cp3"}', values: '0x60'}
  - {series: 'up{job="cpctl-agent",instance="cp2"}', values: '1x10 0x50'}
  promql_expr_test:
  - expr: 'ALERTS{alertstate="firing",alertname="CpctlNodeSilent"}'
    eval_time: 30m
    exp_samples: [{labels: 'ALERTS{alertname="CpctlNodeSilent",alertstate="firing",node="cp2",severity="warning"}', value: 1}]
  - expr: 'count(ALERTS{alertstate="firing",alertname="CpctlOperatorAndAgentMetricsMissing"})'
    eval_time: 30m
    exp_samples: [{labels: '{}', value: 1}]

- name: the clock of a node differs
  interval: 1m
  input_series:
  - {series: 'cpctl_operator_leader{instance="cp1"}', values: '1x60'}
  - {series: 'cpctl_node_clock_offset_seconds{node="cp2"}', values: '0x10 -3600x20 0x30'}
  - {series: 'cpctl_node_clock_offset_seconds{node="cp3"}', values: '0x60'}
  promql_expr_test:
  - expr: 'ALERTS{alertstate="firing",alertname="CpctlNodeClockDiffers"}'
    eval_time: 20m
    exp_samples: [{labels: 'ALERTS{alertname="CpctlNodeClockDiffers",alertstate="firing",node="cp2",severity="warning"}', value: 1}]
  - expr: 'count(ALERTS{alertstate="firing"})'
    eval_time: 50m
    exp_samples: []

- name: an agent that stands still, one without an API, a component that restarts
  interval: 1m
  input_series:
  - {series: 'cpctl_operator_leader{instance="cp1"}', values: '1x60'}
  - {series: 'cpctl_agent_last_turn_timestamp_seconds{instance="cp1"}', values: '0x60'}
  - {series: 'cpctl_agent_api_reachable{instance="cp2"}', values: '0x60'}
  - {series: 'cpctl_component_ready{instance="cp3",component="kube-scheduler"}', values: '0x60'}
  - {series: 'cpctl_component_restarts{instance="cp3",component="kube-scheduler"}', values: '0+1x60'}
  - {series: 'cpctl_workqueue_retries_total{instance="cp1",controller="rollout"}', values: '0+5x60'}
  promql_expr_test:
  - expr: 'count(count by (alertname) (ALERTS{alertstate="firing"}))'
    eval_time: 40m
    exp_samples: [{labels: '{}', value: 5}]

- name: etcd
  interval: 1m
  input_series:
  - {series: 'cpctl_operator_leader{instance="cp1"}', values: '1x100'}
  - {series: 'cpctl_etcd_has_quorum{instance="cp1"}', values: '1x50 0x50'}
  - {series: 'cpctl_etcd_has_quorum{instance="cp2"}', values: '0x100'}
  - {series: 'cpctl_etcd_member_healthy{instance="cp1",member="cp3"}', values: '0x100'}
  - {series: 'cpctl_etcd_member_healthy{instance="cp2",member="cp3"}', values: '0x100'}
  - {series: 'cpctl_etcd_member_healthy{instance="cp1",member="cp2"}', values: '0x100'}
  - {series: 'cpctl_etcd_member_healthy{instance="cp2",member="cp2"}', values: '1x100'}
  - {series: 'cpctl_etcd_alarms{instance="cp1",alarm="NoSpace"}', values: '1x20'}
  - {series: 'cpctl_etcd_leader_changes_total{instance="cp1"}', values: '0+1x100'}
  - {series: 'cpctl_etcd_member_db_size_bytes{instance="cp1",member="cp1"}', values: '2000000000x100'}
  - {series: 'cpctl_etcd_member_db_in_use_bytes{instance="cp1",member="cp1"}', values: '200000000x100'}
  - {series: 'cpctl_etcd_quota_bytes', values: '2147483648x100'}
  promql_expr_test:
  - expr: 'ALERTS{alertstate="firing",alertname="CpctlEtcdMemberUnhealthy"}'
    eval_time: 10m
    exp_samples: [{labels: 'ALERTS{alertname="CpctlEtcdMemberUnhealthy",alertstate="firing",member="cp3",severity="warning"}', value: 1}]
  - expr: 'count by (alertname) (ALERTS{alertstate="firing",severity="critical"})'
    eval_time: 10m
    exp_samples: [{labels: '{alertname="CpctlEtcdAlarm"}', value: 1}]
  - expr: 'count by (alertname) (ALERTS{alertstate="firing",severity="critical"})'
    eval_time: 70m
    exp_samples: [{labels: '{alertname="CpctlEtcdNoQuorum"}', value: 1}]
  - expr: 'sum(count by (alertname) (ALERTS{alertstate="firing",alertname=~"CpctlEtcdLeaderChanges|CpctlEtcdDatabase.*"}))'
    eval_time: 90m
    exp_samples: [{labels: '{}', value: 3}]

- name: a certificate that was not renewed
  interval: 1m
  input_series:
  - {series: 'cpctl_operator_leader{instance="cp1"}', values: '1x300'}
  - {series: 'cpctl_certificate_not_after_timestamp_seconds{instance="cp1",name="apiserver"}', values: '612000x300'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertstate="firing"})', eval_time: 1h, exp_samples: []}
  - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
    eval_time: 4h
    exp_samples: [{labels: '{alertname="CpctlCertificateExpiresSoon"}', value: 1}]

- name: a certificate that has expired
  interval: 1m
  input_series:
  - {series: 'cpctl_operator_leader{instance="cp1"}', values: '1x100'}
  - {series: 'cpctl_certificate_not_after_timestamp_seconds{instance="cp1",name="apiserver"}', values: '3600x100'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="CpctlCertificateExpired"})', eval_time: 50m, exp_samples: []}
  - expr: 'count by (severity) (ALERTS{alertstate="firing",alertname="CpctlCertificateExpired"})'
    eval_time: 70m
    exp_samples: [{labels: '{severity="critical"}', value: 1}]

- name: a renewal that does not happen, long before the end
  interval: 1m
  input_series:
  - {series: 'cpctl_operator_leader{instance="cp1"}', values: '1x300'}
  - {series: 'cpctl_certificate_renewal_due_timestamp_seconds{instance="cp1",name="apiserver"}', values: '3600x300'}
  - {series: 'cpctl_certificate_not_after_timestamp_seconds{instance="cp1",name="apiserver"}', values: '6300000x300'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertstate="firing"})', eval_time: 2h, exp_samples: []}
  - expr: 'count by (alertname, severity) (ALERTS{alertstate="firing"})'
    eval_time: 3h
    exp_samples: [{labels: '{alertname="CpctlCertificateOverdue",severity="warning"}', value: 1}]

- name: backups are too old, and fail
  interval: 1m
  input_series:
  - {series: 'cpctl_operator_leader{instance="cp1"}', values: '1x60'}
  - {series: 'cpctl_backup_stale_timestamp_seconds', values: '600x60'}
  - {series: 'cpctl_backup_failures', values: '0x10 1x10 3x40'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertstate="firing"})', eval_time: 15m, exp_samples: []}
  - expr: 'count by (alertname, severity) (ALERTS{alertstate="firing"})'
    eval_time: 40m
    exp_samples:
    - {labels: '{alertname="CpctlBackupStale", severity="critical"}', value: 1}
    - {labels: '{alertname="CpctlBackupFails", severity="warning"}', value: 1}

- name: the virtual address moves, and later nobody has it; an API server restarts, and later stays away
  interval: 1m
  input_series:
  - {series: 'cpctl_operator_leader{instance="cp1"}', values: '1x60'}
  - {series: 'cpctl_virtual_ip_held{instance="cp1"}', values: '1x9 0x50'}
  - {series: 'cpctl_virtual_ip_held{instance="cp2"}', values: '0x10 1x9 0x40'}
  - {series: 'cpctl_local_endpoint_server_ready{instance="cp1", server="10.0.0.2:6443"}', values: '1x5 0x5 1x8 0x40'}
  - {series: 'cpctl_local_endpoint_server_ready{instance="cp1", server="127.0.0.1:6443"}', values: '1x60'}
  - {series: 'cpctl_local_endpoint_server_ready{instance="cp1", server="10.0.0.10:6443"}', values: '0x60'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertstate="firing"})', eval_time: 10m, exp_samples: []}
  - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
    eval_time: 40m
    exp_samples:
    - {labels: '{alertname="CpctlVirtualIPNotHeld"}', value: 1}
    - {labels: '{alertname="CpctlLocalEndpointNoFailover"}', value: 1}

- name: drills of backups fail, and are overdue
  interval: 1m
  input_series:
  - {series: 'cpctl_operator_leader{instance="cp1"}', values: '1x60'}
  - {series: 'cpctl_backup_drill_overdue_timestamp_seconds', values: '600x60'}
  - {series: 'cpctl_backup_drill_failures', values: '0x10 1x10 2x40'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertstate="firing"})', eval_time: 15m, exp_samples: []}
  - expr: 'count by (alertname, severity) (ALERTS{alertstate="firing"})'
    eval_time: 40m
    exp_samples:
    - {labels: '{alertname="CpctlDrillFails", severity="critical"}', value: 1}
    - {labels: '{alertname="CpctlDrillOverdue", severity="warning"}', value: 1}

- name: changes are no longer stored, and an additional destination fails
  interval: 1m
  input_series:
  - {series: 'cpctl_operator_leader{instance="cp1"}', values: '1x60'}
  - {series: 'cpctl_backup_changes_stale_timestamp_seconds', values: '95+60x15 995x45'}
  - {series: 'cpctl_backup_copies_failed', values: '0x15 1x45'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertstate="firing"})', eval_time: 15m, exp_samples: []}
  - expr: 'count by (alertname, severity) (ALERTS{alertstate="firing"})'
    eval_time: 40m
    exp_samples:
    - {labels: '{alertname="CpctlChangesNotStored", severity="critical"}', value: 1}
    - {labels: '{alertname="CpctlBackupCopyFails", severity="warning"}', value: 1}

- name: no index of releases for a week, and a vulnerability that a later release corrects
  interval: 4m
  input_series:
  - {series: 'cpctl_operator_leader{instance="cp1"}', values: '1x400'}
  - {series: 'cpctl_updates_last_look_timestamp_seconds', values: '-601200x400'}
  - {series: 'cpctl_updates_missing_security_fixes', values: '0x15 2x385'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertstate="firing"})', eval_time: 30m, exp_samples: []}
  - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
    eval_time: 26h
    exp_samples:
    - {labels: '{alertname="CpctlSecurityFixMissing"}', value: 1}
    - {labels: '{alertname="CpctlNoReleaseIndex"}', value: 1}

- name: the forecast for etcd's quota comes within six hours
  interval: 1m
  input_series:
  - {series: 'cpctl_operator_leader{instance="cp1"}', values: '1x90'}
  - {series: 'cpctl_etcd_quota_forecast_timestamp_seconds', values: '25200x90'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertstate="firing"})', eval_time: 60m, exp_samples: []}
  - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
    eval_time: 70m
    exp_samples: [{labels: '{alertname="CpctlEtcdFillingUp"}', value: 1}]
