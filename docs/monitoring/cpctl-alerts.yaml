# Alert rules for a cpctl control plane, for Prometheus: `rule_files: [cpctl-alerts.yaml]`.
# Checked by `promtool check rules`; cpctl-alerts-tests.yaml beside it shows when each one fires.
# They expect the agents under job "cpctl-agent" and the operators under job "cpctl-operator" (docs/metrics.md says how to scrape them).
groups:
- name: cpctl-control-plane
  rules:
  - alert: CpctlControlPlaneUnavailable
    expr: max(cpctl_controlplane_condition{condition="Available",status="False"}) == 1
    for: 1m
    labels: {severity: critical}
    annotations:
      summary: The control plane is not available
      description: No API server is ready, or etcd has no quorum.
      runbook: Run `cpctl status --cluster-file FILE`. It works without the API server and shows what is down. If etcd has no quorum, start the members' machines first.
      runbook_page: docs/troubleshooting.md#cpctlcontrolplaneunavailable
  - alert: CpctlControlPlaneDegraded
    expr: max by (reason) (cpctl_controlplane_condition{condition="Degraded",status="True"}) == 1
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: The control plane is degraded ({{ $labels.reason }})
      description: There is a problem that does not resolve itself.
      runbook: Read the message in `kubectl get controlplane cluster -o yaml` or `cpctl status`; docs/conditions.md explains what to do for each reason.
      runbook_page: docs/troubleshooting.md#cpctlcontrolplanedegraded
  - alert: CpctlSpecInvalid
    expr: max(cpctl_controlplane_condition{condition="SpecValid",status="False"}) == 1
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: The ControlPlane's spec is invalid
      description: The API server accepted a change that can't be applied. Nothing changed on the nodes.
      runbook: "The condition SpecValid in `kubectl get controlplane cluster -o yaml` names the field and the correction. Correct the field, or restore its old value."
      runbook_page: docs/troubleshooting.md#cpctlspecinvalid
  - alert: CpctlEndpointUnreachable
    expr: max by (reason) (cpctl_controlplane_condition{condition="EndpointReachable",status="False"}) == 1
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: Nodes can't reach the API at the cluster's endpoint
      description: People, tools and new nodes may not reach it either. Nodes keep working through their local endpoints.
      runbook: "`cpctl status --cluster-file FILE` names the nodes and the cause. Check the name, the load balancer or the virtual address."
      runbook_page: docs/troubleshooting.md#cpctlendpointunreachable
  - alert: CpctlEndpointMoveStuck
    expr: max(cpctl_controlplane_condition{condition="Progressing",reason="EndpointPending"}) == 1
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: The cluster does not move to spec.controlPlaneEndpoint
      description: It keeps using the old endpoint. Automatic updates wait.
      runbook: "`cpctl rollout status` names the cause. Correct it, or write the old endpoint again."
      runbook_page: docs/troubleshooting.md#cpctlendpointmovestuck
  - alert: CpctlManifestsRefused
    expr: max(cpctl_controlplane_condition{condition="ManifestsApplied",status="False"}) == 1
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: Objects of spec.manifests are not applied
      description: A ConfigMap can't be read, or the API server rejects objects in it. The control plane is not affected.
      runbook: "The condition ManifestsApplied in `kubectl get controlplane cluster -o yaml` names the objects, the cause and the remedy."
      runbook_page: docs/troubleshooting.md#cpctlmanifestsrefused
  - alert: CpctlNodePoolsNotApplied
    expr: max(cpctl_controlplane_condition{condition="NodePoolsApplied",status="False"}) == 1
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: A NodePool is not applied
      description: A NodePool is invalid or missing, a kubelet or a machine did not work with its settings, a machine has drifted, or a drain is blocked.
      runbook: "The condition NodePoolsApplied in `kubectl get controlplane cluster -o yaml` names the pool, the cause and the remedy."
      runbook_page: docs/troubleshooting.md#cpctlnodepoolsnotapplied
  - alert: CpctlNoOperatorLeads
    expr: (sum(cpctl_operator_leader) or vector(0)) == 0
    for: 5m
    labels: {severity: critical}
    annotations:
      summary: No operator leads
      description: Rollouts, etcd membership changes, joins and status updates have stopped. Running components keep running.
      runbook: "`kubectl -n cpctl-system get lease operator -o yaml` shows who led last; `crictl ps` and the log of pod cpctl-operator on each control-plane node show why none leads."
      runbook_page: docs/troubleshooting.md#cpctlnooperatorleads
  - alert: CpctlOperatorSilent
    expr: min(cpctl_agent_status_renewal_age_seconds) > 25
    labels: {severity: critical}
    annotations:
      summary: No operator is working
      description: No operator has renewed the ControlPlane's status for half a minute, even if one leads. The status may be outdated.
      runbook: "`cpctl status` shows the cause: no leader, missing permissions (403), or writes that a webhook or quota refuses. See OperatorSilent in docs/conditions.md."
      runbook_page: docs/troubleshooting.md#cpctloperatorsilent
  - alert: CpctlOperatorAndAgentMetricsMissing
    expr: up{job=~"cpctl-agent|cpctl-operator"} == 0
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: "{{ $labels.job }} on {{ $labels.instance }} serves no metrics"
      description: Prometheus can't reach it. The other alerts don't cover this node meanwhile.
      runbook: On the node, `curl http://127.0.0.1:10290/healthz` (operator 10291). If there is no answer, the pod is not running. Otherwise see "Who may read them" in docs/metrics.md for what Prometheus is answered.
      runbook_page: docs/troubleshooting.md#cpctloperatorandagentmetricsmissing
- name: cpctl-rollout
  rules:
  - alert: CpctlRevisionFailed
    expr: max by (node) (cpctl_node_failed_revision > 0 and cpctl_node_failed_revision == cpctl_node_target_revision) > 0
    for: 1m
    labels: {severity: warning}
    annotations:
      summary: "Revision {{ $value }} failed on {{ $labels.node }}"
      description: The node runs its last good revision again. No other node receives the failed one.
      runbook: "`cpctl rollout status` shows the component, its exit code and last log lines. Correct the spec. If the cause is outside of the spec, correct it and run `cpctl rollout retry`."
      runbook_page: docs/troubleshooting.md#cpctlrevisionfailed
  - alert: CpctlRolloutGated
    expr: max(cpctl_rollout_phase{phase="gated"}) == 1
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: A rollout waits for etcd
      description: The quorum gate does not allow any node to restart etcd.
      runbook: "`cpctl rollout status` names the rule and the member. Repair that member; the rollout then continues by itself."
      runbook_page: docs/troubleshooting.md#cpctlrolloutgated
  - alert: CpctlRolloutSlow
    expr: time() - max(cpctl_rollout_started_timestamp_seconds) > 3600 unless on () (max(cpctl_rollout_phase{phase="paused"}) == 1)
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: A rollout has been running for more than an hour
      description: It has neither completed nor failed.
      runbook: "`cpctl rollout status` shows which node it waits for and why. `kubectl describe controlplane cluster` lists the events."
      runbook_page: docs/troubleshooting.md#cpctlrolloutslow
  - alert: CpctlRolloutPaused
    expr: max(cpctl_rollout_phase{phase="paused"}) == 1
    for: 24h
    labels: {severity: info}
    annotations:
      summary: A rollout has been paused for a day
      description: Nodes run different revisions meanwhile.
      runbook: "Run `cpctl rollout resume` when the reason for the pause no longer exists."
      runbook_page: docs/troubleshooting.md#cpctlrolloutpaused
- name: cpctl-node
  rules:
  - alert: CpctlNodeSilent
    expr: time() - max by (node) (cpctl_node_last_heartbeat_timestamp_seconds > 0) > 300
    for: 2m
    labels: {severity: warning}
    annotations:
      summary: The agent of {{ $labels.node }} is silent
      description: The node is off or unreachable, or its agent is not running.
      runbook: Check that the machine is up. On the machine, `cpctl status` asks the agent directly. If it does not come back, join another machine and delete its node.
      runbook_page: docs/troubleshooting.md#cpctlnodesilent
  - alert: CpctlNodeClockDiffers
    expr: max by (node) (abs(cpctl_node_clock_offset_seconds)) > 60
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: The clock of {{ $labels.node }} differs from the leading operator's clock by {{ $value }} s
      description: One of the two is wrong. Other nodes may reject certificates and tokens from a node whose clock is ahead.
      runbook: Correct the clocks of the nodes. `timedatectl` shows the time, and whether it is synchronized.
      runbook_page: docs/troubleshooting.md#cpctlnodeclockdiffers
  - alert: CpctlAgentStuck
    expr: time() - cpctl_agent_last_turn_timestamp_seconds > 300
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: The agent on {{ $labels.instance }} no longer checks its node
      description: It answers, but its control loop is stuck.
      runbook: The kubelet restarts it because of its liveness probe. If that does not help, check in the log of the pod cpctl-agent what it waits for (the container runtime, a disk).
      runbook_page: docs/troubleshooting.md#cpctlagentstuck
  - alert: CpctlAgentCannotReachApi
    expr: min by (instance) (cpctl_agent_api_reachable) == 0
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: The agent on {{ $labels.instance }} can't reach any API server
      description: It continues with the revision on its disk, and receives no changes.
      runbook: Run `cpctl status` on the node to see the error. Check the endpoint, the network and the node's clock.
      runbook_page: docs/troubleshooting.md#cpctlagentcannotreachapi
  - alert: CpctlVirtualIPNotHeld
    expr: max(cpctl_virtual_ip_held) == 0
    for: 2m
    labels: {severity: critical}
    annotations:
      summary: No node has the virtual address
      description: Clients outside the cluster can't reach the API through it. Nodes use their local endpoints.
      runbook: Run `cpctl status --cluster-file FILE` to see the cause. Until it is corrected, connect to port 6443 of a node's own address.
      runbook_page: docs/troubleshooting.md#cpctlvirtualipnotheld
  - alert: CpctlLocalEndpointNoFailover
    expr: sum by (instance) (cpctl_local_endpoint_server_ready) < 2 and count by (instance) (cpctl_local_endpoint_server_ready) > 2
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: "{{ $labels.instance }} has no API server to fail over to"
      description: The node's local endpoint knows several, and reaches one at most.
      runbook: If `cpctl status` shows that the API servers are ready, check routes and firewalls between the nodes.
      runbook_page: docs/troubleshooting.md#cpctllocalendpointnofailover
  - alert: CpctlComponentNotReady
    expr: min by (instance, component) (cpctl_component_ready) == 0
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: "{{ $labels.component }} on {{ $labels.instance }} is not ready"
      description: It has not been ready for longer than a change takes.
      runbook: "`cpctl status` shows the cause; `crictl logs` on the node shows the component's log."
      runbook_page: docs/troubleshooting.md#cpctlcomponentnotready
  - alert: CpctlComponentRestarts
    expr: max by (instance, component) (delta(cpctl_component_restarts[30m])) > 3
    labels: {severity: warning}
    annotations:
      summary: "{{ $labels.component }} on {{ $labels.instance }} keeps restarting"
      description: More than three restarts in half an hour.
      runbook: "`crictl logs` of the last container shows why it exited. If no revision changed, the usual causes are the node's memory and disk."
      runbook_page: docs/troubleshooting.md#cpctlcomponentrestarts
  - alert: CpctlReconcileFails
    expr: sum by (instance, controller) (increase(cpctl_workqueue_retries_total[15m])) > 20
    labels: {severity: warning}
    annotations:
      summary: "{{ $labels.controller }} on {{ $labels.instance }} fails repeatedly"
      description: The controller makes no progress.
      runbook: The log of the pod cpctl-operator or cpctl-agent on that node shows the error.
      runbook_page: docs/troubleshooting.md#cpctlreconcilefails
- name: cpctl-etcd
  rules:
  - alert: CpctlEtcdNoQuorum
    expr: max(cpctl_etcd_has_quorum) == 0
    for: 1m
    labels: {severity: critical}
    annotations:
      summary: etcd has no quorum
      description: No node can reach a quorum, so all writes fail.
      runbook: Start the machines of as many members as a majority needs; their data is on their disks. Delete nothing.
      runbook_page: docs/troubleshooting.md#cpctletcdnoquorum
  - alert: CpctlEtcdMemberUnhealthy
    expr: max by (member) (cpctl_etcd_member_healthy) == 0
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: etcd member {{ $labels.member }} is unhealthy
      description: With three members, one more failure stops all writes.
      runbook: Check the member's node. If the machine does not come back, join another one and delete its node; the operator removes the member.
      runbook_page: docs/troubleshooting.md#cpctletcdmemberunhealthy
  - alert: CpctlEtcdAlarm
    expr: max by (alarm) (cpctl_etcd_alarms) > 0
    for: 1m
    labels: {severity: critical}
    annotations:
      summary: etcd has raised the alarm {{ $labels.alarm }}
      description: etcd rejects writes. NoSpace means that the database has reached its quota, Corrupt that members hold different keys.
      runbook: "NoSpace: `cpctl etcd usage` names the writer. Run `cpctl etcd make-room`, stop the writer and delete its objects. Corrupt: run `cpctl etcd repair`; it replaces the member that differs."
      runbook_page: docs/troubleshooting.md#cpctletcdalarm
  - alert: CpctlEtcdLeaderChanges
    expr: max(increase(cpctl_etcd_leader_changes_total[1h])) > 5
    labels: {severity: warning}
    annotations:
      summary: etcd's leader changes often
      description: The leader changed more than five times within an hour. A rollout changes it at most once per node.
      runbook: The usual causes are slow disks and packet loss between the nodes. Check etcd_disk_wal_fsync_duration_seconds of job etcd, and the network.
      runbook_page: docs/troubleshooting.md#cpctletcdleaderchanges
  - alert: CpctlEtcdFillingUp
    expr: max(cpctl_etcd_quota_forecast_timestamp_seconds) - time() < 6 * 3600
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: etcd's database reaches its quota within six hours
      description: It then rejects writes.
      runbook: "`cpctl etcd usage` names the writer. Stop it, or raise spec.etcd.quotaBackendBytes."
      runbook_page: docs/troubleshooting.md#cpctletcdfillingup
  - alert: CpctlEtcdDatabaseAlmostFull
    expr: max by (member) (cpctl_etcd_member_db_size_bytes) > on () group_left () 0.8 * max(cpctl_etcd_quota_bytes)
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: The database of etcd member {{ $labels.member }} has reached more than 80 % of its quota
      description: At 100 %, etcd rejects writes.
      runbook: Compare with cpctl_etcd_member_db_in_use_bytes. If much less is in use, defragmentation frees the rest. Otherwise `cpctl etcd usage` names the writer. Stop it, or raise spec.etcd.quotaBackendBytes.
      runbook_page: docs/troubleshooting.md#cpctletcddatabasealmostfull
  - alert: CpctlEtcdDatabaseFragmented
    expr: max by (member) (cpctl_etcd_member_db_size_bytes - cpctl_etcd_member_db_in_use_bytes) > 500e6 and on (member) max by (member) (cpctl_etcd_member_db_in_use_bytes / cpctl_etcd_member_db_size_bytes) < 0.5
    for: 1h
    labels: {severity: info}
    annotations:
      summary: More than half of the database file of etcd member {{ $labels.member }} is empty
      description: The operator should have defragmented it, but has not done so for an hour.
      runbook: The operator defragments only while every member is healthy and there is no alarm. `cpctl status` shows the obstacle.
      runbook_page: docs/troubleshooting.md#cpctletcddatabasefragmented
- name: cpctl-certificates
  rules:
  - alert: CpctlCertificateOverdue
    expr: time() - min by (instance, name) (cpctl_certificate_renewal_due_timestamp_seconds) > 3600
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: Certificate {{ $labels.name }} on {{ $labels.instance }} should have been renewed
      description: The agent renews it after 80 % of its lifetime and retries every minute. It has failed for more than an hour.
      runbook: "The log of the pod cpctl-agent on that node shows the cause (a full disk, missing signers, a wrong clock). `cpctl certs list` shows the remaining time."
      runbook_page: docs/troubleshooting.md#cpctlcertificateoverdue
  - alert: CpctlCertificateExpiresSoon
    expr: min by (instance, name) (cpctl_certificate_not_after_timestamp_seconds) - time() < 7 * 86400
    for: 1h
    labels: {severity: warning}
    annotations:
      summary: Certificate {{ $labels.name }} on {{ $labels.instance }} expires in less than a week
      description: The agent renews it after 80 % of its lifetime, which has passed.
      runbook: The log of the pod cpctl-agent on that node shows the cause (a full disk, missing signers, a wrong clock).
      runbook_page: docs/troubleshooting.md#cpctlcertificateexpiressoon
  - alert: CpctlCertificateExpired
    expr: min by (instance, name) (cpctl_certificate_not_after_timestamp_seconds) - time() <= 0
    labels: {severity: critical}
    annotations:
      summary: Certificate {{ $labels.name }} on {{ $labels.instance }} has expired
      description: Clients and servers that verify it refuse the connection.
      runbook: See CpctlCertificateExpiresSoon. Once the cause is corrected, the agent issues a new certificate within a minute. No restart is needed.
      runbook_page: docs/troubleshooting.md#cpctlcertificateexpired
- name: cpctl-updates
  rules:
  - alert: CpctlNoReleaseIndex
    expr: time() - max(cpctl_updates_last_look_timestamp_seconds) > 7 * 86400
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: The operator has had no valid index of releases for a week
      description: cpctl installs no updates meanwhile, and does not know of new vulnerabilities.
      runbook: "The condition UpdateBlocked in `kubectl get controlplane cluster -o yaml` contains the cause: the server, its certificate, the signature, or an index that its publisher has not renewed."
      runbook_page: docs/troubleshooting.md#cpctlnoreleaseindex
  - alert: CpctlSecurityFixMissing
    expr: max(cpctl_updates_missing_security_fixes) > 0
    for: 1d
    labels: {severity: warning}
    annotations:
      summary: The control plane runs a release with known vulnerabilities
      description: "A later patch release has corrected {{ $value }} of them for a day."
      runbook: "`status.updates.missingSecurityFixes` of the ControlPlane lists them. The condition UpdateBlocked says what prevents the update."
      runbook_page: docs/troubleshooting.md#cpctlsecurityfixmissing
- name: cpctl-backup
  rules:
  - alert: CpctlBackupStale
    expr: time() > max(cpctl_backup_stale_timestamp_seconds)
    for: 10m
    labels: {severity: critical}
    annotations:
      summary: The newest verified backup is too old
      description: A complete interval of the schedule passed without a verified backup.
      runbook: "`kubectl get etcdbackups -o wide` lists each attempt with the cause of its failure. Until the destination works again, create a backup by hand with `cpctl backup create -r RECIPIENT -o FILE`."
      runbook_page: docs/troubleshooting.md#cpctlbackupstale
  - alert: CpctlBackupFails
    expr: max(cpctl_backup_failures) >= 3
    for: 1m
    labels: {severity: warning}
    annotations:
      summary: "{{ $value }} backups have failed in a row"
      description: cpctl keeps trying. Existing backups stay.
      runbook: The condition Degraded and `kubectl get etcdbackups -o wide` show the node and the cause. Repair the destination's disk, share or address, or free space.
      runbook_page: docs/troubleshooting.md#cpctlbackupfails
  - alert: CpctlBackupCopyFails
    expr: max(cpctl_backup_copies_failed) > 0
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: The newest backup did not reach an additional destination
      description: The other destinations are not affected.
      runbook: The condition Degraded names the destination and the cause. Repair it, then create an EtcdBackup.
      runbook_page: docs/troubleshooting.md#cpctlbackupcopyfails
  - alert: CpctlChangesNotStored
    expr: time() > max(cpctl_backup_changes_stale_timestamp_seconds)
    for: 2m
    labels: {severity: critical}
    annotations:
      summary: The continuous backup does not keep up
      description: A disaster now would lose every write since cpctl_backup_changes_stored_timestamp_seconds.
      runbook: The condition ChangesStored names the destination and the cause. The writer keeps up to 256 MiB of changes on its node, and stores them when the destination works again.
      runbook_page: docs/troubleshooting.md#cpctlchangesnotstored
  - alert: CpctlDrillFails
    expr: max(cpctl_backup_drill_failures) >= 2
    for: 1m
    labels: {severity: critical}
    annotations:
      summary: "{{ $value }} drills of backups have failed in a row"
      description: A test restore of a bundle gave a wrong result or failed. A restore of the cluster may fail too.
      runbook: The condition Degraded and `cpctl backup list` show the cause. To test another bundle, run `cpctl backup verify BUNDLE --identity KEYFILE --drill`.
      runbook_page: docs/troubleshooting.md#cpctldrillfails
  - alert: CpctlDrillOverdue
    expr: time() > max(cpctl_backup_drill_overdue_timestamp_seconds)
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: The last successful drill of a backup is too old
      description: A complete interval of spec.backup.drill.schedule passed without a successful drill.
      runbook: "`cpctl backup list` lists each attempt with the cause of its failure. If there is none, see CpctlBackupStale."
      runbook_page: docs/troubleshooting.md#cpctldrilloverdue
