using Cpctl.Agent.LocalApi;
using Cpctl.Agent.Logging;
using Cpctl.Agent.Planning;
using Cpctl.Agent.Platform;
using Cpctl.Agent.Reporting;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Status;
using Cpctl.NodeLocal;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Rollouts;
using Microsoft.Extensions.Logging;

namespace Cpctl.Agent.MainLoop;

/// <summary>Reports the node's state and actions to the API, the local socket and the log. Logs a repeated message only once.</summary>
internal sealed class NodeStatusReporter(
    NodeIdentity identity,
    NodeDependencies parts,
    BackgroundStatusSender reporter,
    AgentStatusView view,
    NodeEventRecorder progress,
    AgentStatusSources agent,
    TimeProvider time,
    ILogger logger
)
{
    /// <summary>
    /// How old the certificates' status may be before it counts as outdated. The main loop checks certificates every minute, but not during
    /// a step, and an image pull may take eleven minutes.
    /// </summary>
    private static readonly TimeSpan CertificatesCachedFor = TimeSpan.FromMinutes(12);

    private readonly string? _bootId = BootId.Of(parts.Paths);
    private readonly string _role = identity.Role == NodeRole.ControlPlane ? NodeRoles.ControlPlane : NodeRoles.Worker;
    private string? _lastWait;
    private string? _lastFailure;
    private long? _lastTarget;
    private StatusFieldAge _certificates = new(StatusFieldFreshness.Certificates, time, CertificatesCachedFor);

    public void CertificatesChecked() => _certificates = _certificates.Renewed();

    /// <param name="node">The observation; null when there is no revision to run yet.</param>
    /// <param name="step">The step planned from the observation.</param>
    public void Observed(NodeObservation? node, ApplyStep step)
    {
        var status = NodeStatusBuilder.Build(
            parts.Memory.State,
            node,
            step,
            node is null ? null : parts.ControlPlane?.Etcd.Node,
            parts.Preparation.Certificates,
            parts.Preparation.Keys,
            identity.Ip,
            agent.Version
        ) with
        {
            BootId = _bootId,
            Role = _role,
            Signers = parts.Preparation.Signers,
            RegistriesId = RegistryRollout.IdOf(parts.Memory.State.Registries, parts.Memory.State.CredentialsVersion),
            FailedRegistriesId = parts.Memory.FailedRegistries?.Id,
            RegistryProblem = parts.Memory.FailedRegistries?.Reason ?? parts.Registries.Problem,
            Operator = agent.Operator(),
            VirtualIP = agent.VirtualIP(),
            Machine = agent.Machine(),
            CgroupVersion = agent.CgroupVersion,
            Endpoints = agent.Endpoints(),
            UnreachableApiServers = agent.UnreachableApiServers(),
            Capabilities = new AgentCapabilitiesStatus { Names = agent.Capabilities(), AgentVersion = agent.Version },
        };
        reporter.Publish(status, [_certificates, .. agent.Ages().OfType<StatusFieldAge>()]);
        var waiting = (step as ApplyStep.Wait)?.Reason;
        view.Observation = node;
        view.Update(
            new NodeReport
            {
                Time = time.GetUtcNow(),
                Node = new ControlPlaneNode
                {
                    Metadata = new ObjectMeta { Name = identity.Name },
                    Spec = new ControlPlaneNodeSpec
                    {
                        TargetRevision = parts.Memory.State.Desired ?? 0,
                        Role = _role,
                        Ip = identity.Ip,
                        Retry = parts.Memory.State.Retry,
                    },
                    Status = status with { LastHeartbeat = time.GetUtcNow() },
                },
                ApiProblem = reporter.Problem,
                Waiting = waiting,
                Etcd = parts.ControlPlane?.Etcd.Cluster,
                Journal = parts.Journal.Newest(AgentStatusView.JournalLines),
            }
        );
        if (waiting is not null && waiting != _lastWait)
            AgentLog.Waiting(logger, waiting);

        _lastWait = waiting;
        progress.Waiting(step as ApplyStep.Wait, node);
    }

    public string NodeName => identity.Name;

    public void Target(long revision)
    {
        progress.Target(revision);
        if (_lastTarget != revision)
        {
            AgentLog.Target(logger, revision);
            _lastTarget = revision;
        }
    }

    public void Done(ApplyStep step, long revision)
    {
        _lastFailure = null;
        if (step.IsAction)
            progress.Done(step, revision, parts.Memory.State.FailureReason);

        switch (step)
        {
            case { IsAction: false }:
                break;
            case ApplyStep.Commit:
                AgentLog.Committed(logger, revision);
                break;
            case ApplyStep.FallBack:
                AgentLog.RevisionFailed(logger, revision, parts.Memory.State.FailureReason ?? "");
                break;
            default:
                AgentLog.Step(logger, step.Text, revision);
                break;
        }
    }

    /// <param name="step">The step that failed; null when the failure came before a step was planned.</param>
    public void Failed(ApplyStep? step, Exception error)
    {
        var text = step?.Text ?? "look at the node";
        if (step is { IsAction: true })
            progress.Failed(step, error);

        if (_lastFailure == text + error.Message)
            return;

        _lastFailure = text + error.Message;
        AgentLog.StepFailed(logger, text, error.Message);
        if (step is { IsAction: true })
            Note(step, error.Message);
    }

    /// <summary>
    /// Records a failed step in the journal on disk. A write error is ignored, because the step may have failed on a full disk and must
    /// still be reported.
    /// </summary>
    private void Note(ApplyStep step, string why)
    {
        try
        {
            parts.Journal.Append(StepExecutor.Phase, step.Text, PhaseJournalState.Failed, why);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            AgentLog.NotJournaled(logger, e.Message);
        }
    }
}

/// <summary>Sources for the parts of a node's status that describe its agent.</summary>
/// <param name="Operator">What the node's operator reports; null when it does not answer.</param>
/// <param name="VirtualIP">Null without a virtual IP.</param>
/// <param name="Endpoints">Whether the node reaches the cluster's endpoint.</param>
/// <param name="Machine">The machine's status; null while it is unknown.</param>
/// <param name="Capabilities">As in <see cref="AgentCapabilities"/>.</param>
/// <param name="Version">The agent's version.</param>
internal sealed record AgentStatusSources(
    Func<OperatorStatus?> Operator,
    Func<VirtualIPStatus?> VirtualIP,
    Func<IReadOnlyList<ApiReachabilityStatus>> Endpoints,
    Func<MachineStatus?> Machine,
    Func<IReadOnlyList<string>> Capabilities,
    string Version
)
{
    public Func<IReadOnlyList<ApiReachabilityStatus>> UnreachableApiServers { get; init; } = () => [];

    /// <summary>
    /// When each separately observed part of the node's status was last refreshed. An entry is null if the node's role lacks that part.
    /// </summary>
    public Func<StatusFieldAge?[]> Ages { get; init; } = () => [];

    /// <inheritdoc cref="AgentHost.CgroupVersion"/>
    public int? CgroupVersion { get; } = AgentHost.Current.CgroupVersion;
}
