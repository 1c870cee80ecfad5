using Cpctl.Agent.ClusterApi;
using Cpctl.Agent.Grants;
using Cpctl.Agent.LocalApi;
using Cpctl.Agent.Planning;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Cluster.Status;
using Cpctl.KubeClient.Runtime;
using Cpctl.Machines.Configuration;
using Cpctl.Machines.Service;
using Cpctl.NodeLocal;
using Cpctl.Pki.Sealing;

namespace Cpctl.Agent.Machine;

/// <summary>
/// Connects the API to the machine service, which configures and reboots the host. Passes on the requests in the node's spec and reports
/// their progress. Confirms a new configuration to the service once the node is healthy with it.
/// </summary>
internal sealed class MachineServiceCoordinator(
    NodePaths paths,
    NodeIdentity identity,
    IAgentApi api,
    AgentStatusView view,
    MachineHealthCheck proof,
    NodeDisruptionGate gate,
    Action changed,
    TimeProvider time
) : IController
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    /// <summary>
    /// How often the agent rechecks and renews its approval of a reboot or machine configuration, until the host's service has acted.
    /// </summary>
    private static readonly TimeSpan Reapproval = MachineServiceRequest.ApprovalLifetime / 4;

    private static readonly MachineStatus WithoutService = new()
    {
        Id = AssignedMachineConfig.NoneId,
        Phase = MachinePhases.Unavailable,
        Message =
            "the machine has no service of cpctl: it has no systemd, or an earlier release installed it. "
            + "With systemd, it gets the service at its next boot",
    };

    private MachineServiceRequest? _request;
    private string? _unreadable;
    private volatile MachineStatus? _status;

    public string Name => "machine";

    public StatusFieldAge Age { get; private set; } = new(StatusFieldFreshness.Machine, time);

    /// <summary>The status that the host's machine service reports; null until it has answered.</summary>
    public MachineStatus? Status => _status;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var key = SealingKey.LoadOrCreate(paths.MachineSealingKeyFile);
        Resume();
        await new PeriodicLoop(Name, time).RunAsync(token => TurnAsync(key, token), Interval, cancellationToken);
    }

    /// <summary>
    /// Loads the request file for the host's machine service that an earlier agent process wrote, so that this agent continues from it.
    /// </summary>
    internal void Resume()
    {
        _request = MachineServiceStateStore.Request(paths, new FileRepair(paths, time, _ => { }));
        proof.End();
    }

    internal async Task TurnAsync(SealingKey key, CancellationToken cancellationToken)
    {
        var before = _status;
        var observed =
            !File.Exists(paths.MachineUnitsMarker) ? WithoutService
            : await ExchangeAsync(key, cancellationToken) is { } status ? status with { SealingKey = key.PublicKey.Urn }
            : null;
        if (observed is not null)
            (_status, Age) = (observed, Age.Renewed());
        if (before?.Phase != _status?.Phase)
            changed();
    }

    private async Task<MachineStatus?> ExchangeAsync(SealingKey key, CancellationToken cancellationToken)
    {
        // Restore the request file, because the machine service reports nothing without it. An unchanged file is not written.
        if (_request is not null)
            MachineJson.Save(paths.MachineRequestFile, _request, MachineJson.Default.MachineServiceRequest);

        var report = _request is null
            ? MachineServiceReport.Untouched
            : MachineJson.Load(paths.MachineReportFile, MachineJson.Default.MachineServiceReport);
        var spec = api.Assigned;
        if (report is null || view.Observation is not { } node)
        {
            // Update the request file even if the machine service does not report, so that it won't start cancelled work later.
            if (_request is not null)
                Write(await FollowAsync(_request, spec, view.Observation, report?.Status, key, cancellationToken), status: null);
            return null;
        }

        // Report a blocked reboot. In these two phases, a message from the machine service can only be the reason for not rebooting.
        if (
            _request?.Reboot is not null
            && report.Status is { Message: { } why, Phase: MachinePhases.Applied or MachinePhases.RebootRequired }
        )
        {
            TrackedWorkAttempt.Fail($"the machine does not reboot: {why}", "Run `journalctl -u cpctl-machine` on the node.");
        }

        var request = (_request ?? new()) with { VerifyTimeout = node.Settings.VerifyTimeout };
        if (report.Trial is { } trial && trial != request.Confirmed)
        {
            var objection =
                report.Status.Phase == MachinePhases.RebootRequired
                    ? await proof.ObjectionBeforeRebootAsync(node, trial, cancellationToken)
                    : await proof.ObjectionAsync(node, trial, cancellationToken);
            request = request with { Objection = objection, ObjectionTrial = trial, Confirmed = objection is null ? trial : null };
        }
        else if (request.Objection is not null || request.Confirmed is not null)
        {
            proof.End();
            request = request with { Objection = null, ObjectionTrial = null, Confirmed = report.Trial };
        }

        Write(await FollowAsync(request, spec, node, report.Status, key, cancellationToken), report.Status);

        // During a rollout, require only a healthy etcd to report the reboot as done: the rollout can't go on until that is reported.
        var isWell = proof.HealthProblem() is null || node is { IsCommitted: false, Etcd.IsHealthyVoter: true };
        var isBack = !MachinePhases.IsChanging(report.Status.Phase) && isWell;
        var status = report.Status with { Rebooted = isBack ? report.Status.Rebooted : _status?.Rebooted };
        return _unreadable is { } id && id == spec?.PoolMachine?.Id
            ? status with
            {
                Id = id,
                Phase = MachinePhases.Failed,
                Message = "the agent can't read or decrypt the configuration",
            }
            : status;
    }

    /// <summary>
    /// Returns the updated request for the host's machine service, with the machine configuration and the reboot that the node's spec asks
    /// for. Each is marked as approved only if it is permitted at this moment.
    /// </summary>
    /// <param name="spec">Null while the API has not answered.</param>
    /// <param name="node">Null while the node has not been observed.</param>
    /// <param name="done">The service's last report; null if there is none.</param>
    private async Task<MachineServiceRequest> FollowAsync(
        MachineServiceRequest request,
        ControlPlaneNodeSpec? spec,
        NodeObservation? node,
        MachineStatus? done,
        SealingKey key,
        CancellationToken cancellationToken
    )
    {
        var next = request with
        {
            Reboot = spec is null || spec.Reboot?.Id == request.Reboot ? request.Reboot : null,
            RebootApprovedAt = MachineServiceRequest.NotApproved,
            ConfigurationApprovedAt = MachineServiceRequest.NotApproved,
        };
        if (spec is null || node is null)
            return next;

        // Skip a configuration that is encrypted for the key that this node had before a restore. The operator will encrypt it again.
        if (spec.PoolMachine is { } given && (given.SealedTo is null || given.SealedTo == key.PublicKey.Urn))
        {
            var isKnown = given.Id == request.Configuration.Id;

            // Don't approve a configuration that still can't be decrypted: it would never complete, and be approved again and again.
            var isStillUnreadable = given.Id == _unreadable && MachineConfiguration.Open(given, key, identity) is null;
            if (
                given.Id != done?.Id
                && !isStillUnreadable
                && MachineChangeApprovalRule.MayConfigure(spec, node)
                && await ApprovalAsync(DisruptionKinds.MachineTrial, given.Id, isKnown ? request.ConfigurationApprovedAt : null) is { } at
            )
            {
                next = next with { ConfigurationApprovedAt = at };
            }

            // Pass on a new configuration once approved. One that is already applied needs no approval: it only replaces a cancelled one.
            if (!isKnown && (given.Id == done?.Id || next.ConfigurationApprovedAt != MachineServiceRequest.NotApproved))
            {
                var configuration = MachineConfiguration.Open(given, key, identity);
                _unreadable = configuration is null ? given.Id : null;
                next = configuration is null
                    ? next with
                    {
                        ConfigurationApprovedAt = MachineServiceRequest.NotApproved,
                    }
                    : next with
                    {
                        Configuration = configuration,
                    };
            }
        }

        return
            spec.Reboot?.Id is { } reboot
            && reboot != done?.Rebooted
            && MachineChangeApprovalRule.MayReboot(spec, node)
            && await ApprovalAsync(DisruptionKinds.Reboot, reboot, reboot == request.Reboot ? request.RebootApprovedAt : null)
                is { } approved
            ? next with
            {
                Reboot = reboot,
                RebootApprovedAt = approved,
            }
            : next;

        async Task<DateTimeOffset?> ApprovalAsync(string operation, string id, DateTimeOffset? last)
        {
            // Read the time before the check, so that the approval never outlasts the permission to disrupt the node.
            var now = time.GetUtcNow();
            return last <= now && now - last < Reapproval ? last
                : await gate.ObjectionAsync(new(operation, id, StopsEtcd: true), node.Settings.AllowOutage, cancellationToken) is null ? now
                : null;
        }
    }

    /// <summary>
    /// Writes the request file for the machine service. When nothing is requested or left to undo, deletes the file, which makes the
    /// service exit.
    /// </summary>
    private void Write(MachineServiceRequest request, MachineStatus? status)
    {
        var isIdle =
            request is { Configuration.Id: AssignedMachineConfig.NoneId, Reboot: null }
            && status is { Id: AssignedMachineConfig.NoneId, Phase: MachinePhases.Applied }
            && (_request is null || _request == request);
        var wanted = isIdle ? null : request;
        if (wanted == _request)
            return;

        if (wanted is null)
            File.Delete(paths.MachineRequestFile);
        else
            MachineJson.Save(paths.MachineRequestFile, wanted, MachineJson.Default.MachineServiceRequest);
        _request = wanted;
    }
}
