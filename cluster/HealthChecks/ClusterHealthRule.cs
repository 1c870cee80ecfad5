using Cpctl.Api.Contract.Checks;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Api.Contract.Text;
using Cpctl.Cluster.Status;
using Cpctl.KubeClient;

namespace Cpctl.Cluster.HealthChecks;

/// <summary>
/// Derives conditions from checks that the cluster really works, for example that pods get scheduled. Lasting faults of the control plane
/// go to Degraded. Faults of kube-proxy, DNS and workers go to DataPlaneReady, which does not block updates.
/// </summary>
/// <param name="reapply">Asks for the manifests to be applied again, after an object of kube-proxy or DNS has disappeared.</param>
public sealed class ClusterHealthRule(IKubernetesClient client, Action reapply, TimeProvider time) : IConditionRule
{
    /// <summary>
    /// The most faults with the same reason that a condition's message lists. The status is kept small, because every agent receives each
    /// change of it.
    /// </summary>
    private const int MaxListed = 3;

    private readonly HealthCheckInputReader _reader = new(client, reapply, time);
    private readonly HealthFindingDurationTracker _ofNodes = new(time);
    private readonly HealthFindingDurationTracker _ofWork = new(time);
    private volatile StatusFieldAge _checked = new(ConditionTypes.DataPlaneReady, time);
    private Action? _changed;
    private bool _hadNetwork;
    private volatile int _workers;
    private volatile IReadOnlyList<string> _retiredWorkers = [];
    private volatile bool _hasNoNetworkPlugin;
    private volatile string? _networkPolicy;

    public void Subscribe(Action changed) => _changed += changed;

    public ConditionResult? Decide(ControlPlane controlPlane, DateTimeOffset now)
    {
        const string type = ConditionTypes.DataPlaneReady;
        if (_checked.IsOutdated && _ofWork.Lasting is not { Count: > 0 } && !WorkerFaults().Any())
        {
            return new ConditionResult(
                type,
                ConditionStatus.Unknown,
                ConditionReasons.ChecksOutdated,
                "the operator has not checked it recently"
            );
        }

        if (_ofWork.Lasting is null)
        {
            // A newly elected operator keeps the condition that is already in the status until its own health checks have results.
            return controlPlane.Status?.Conditions.FirstOrDefault(one => one.Type == type) is { Status: not ConditionStatus.Unknown } before
                ? new ConditionResult(type, before.Status, before.Reason ?? "", before.Message ?? "")
                : new ConditionResult(type, ConditionStatus.Unknown, ConditionReasons.Starting, "the operator has not checked it yet");
        }

        (string Reason, string Message)[] faults = [.. Listed(ConditionReasons.PodsUnavailable), .. WorkerFaults()];
        return faults.Length == 0
            ? ConditionResult.True(type, ConditionReasons.AsExpected, "no fault of kube-proxy, DNS or workers")
            : ConditionResult.False(type, faults[0].Reason, string.Join("; ", faults.Select(fault => fault.Message)));
    }

    public IEnumerable<(string Reason, string Message)> Problems(ControlPlane controlPlane, DateTimeOffset now) =>
        [
            .. Listed(ConditionReasons.NodeNotReady),
            .. Listed(ConditionReasons.ApiServerUnreachable),
            .. Listed(ConditionReasons.ComponentStalled),
        ];

    public IEnumerable<(string Reason, string Message)> Notices(ControlPlane controlPlane, DateTimeOffset now)
    {
        if (_hasNoNetworkPlugin && controlPlane.Spec.PodNetwork is null)
        {
            yield return (
                NoticeReasons.NoNetworkPlugin,
                "no network plugin runs: Nodes are not Ready, and pods can't start (set spec.podNetwork, or install a plugin)"
            );
        }

        if (_networkPolicy is { } policy)
        {
            yield return (
                NoticeReasons.NetworkPolicyNotEnforced,
                $"no NetworkPolicy is enforced, such as {policy} (replace spec.podNetwork by a plugin that enforces them)"
            );
        }

        foreach (var workers in AreWorkersDown() ? [] : Workers())
            yield return workers;

        if (_retiredWorkers is { Count: > 0 } silent)
        {
            yield return (
                NoticeReasons.WorkersSilent,
                $"the state of {NameList.Of(silent)} is unknown: the agent there does not report "
                    + "(if the machine is up, run `cpctl machine repair` on it)"
            );
        }
    }

    /// <summary>Resets the time since the last health check, so that a newly elected operator's first check is not overdue.</summary>
    internal void BeginTerm() => _checked = _checked.Renewed();

    /// <summary>Runs every health check once. Node checks need no API request, so their results count even if this method throws.</summary>
    /// <exception cref="KubernetesApiException">The API server refuses a request.</exception>
    /// <exception cref="KubernetesTransportException">No API server answers.</exception>
    internal async Task ObserveAsync(
        ControlPlane controlPlane,
        IReadOnlyList<ControlPlaneNode> nodes,
        IReadOnlyList<KubeNode> kubeNodes,
        CancellationToken cancellationToken
    )
    {
        var reported = string.Join('\n', (controlPlane.Status?.Conditions ?? []).Select(condition => condition.Message));

        // Remember whether the cluster ever had a network plugin: only then is a missing plugin a fault. For a newly elected operator, a
        // status message that already reports the plugin's loss also counts as proof.
        _hadNetwork |= kubeNodes.Any(node => node.IsReady()) || reported.Contains(NodeHealthCheck.NetworkRemedy, StringComparison.Ordinal);
        var cluster = new ObservedCluster(controlPlane, nodes, kubeNodes, time.GetUtcNow())
        {
            HasNoNetworkPlugin = !_hadNetwork && KubeNode.HaveNoNetworkPlugin(kubeNodes),
        };
        (_workers, _hasNoNetworkPlugin) = (cluster.Workers.Count(), cluster.HasNoNetworkPlugin);
        _retiredWorkers = [.. cluster.SilentWorkers.Except(cluster.Workers.Select(node => node.Metadata.Name!), StringComparer.Ordinal)];
        if (_ofNodes.Observe([.. NodeHealthCheck.Of(cluster), .. ApiServerReachabilityCheck.Of(cluster)], reported))
            _changed?.Invoke();

        try
        {
            var findings = await _reader.CheckAsync(cluster, cancellationToken);
            _checked = _checked.Renewed();
            if (_ofWork.Observe(findings, reported))
                _changed?.Invoke();

            var before = _networkPolicy;
            _networkPolicy = controlPlane.Spec.PodNetwork is null ? null : await _reader.FirstNetworkPolicyAsync(cancellationToken);
            if (_networkPolicy != before)
                _changed?.Invoke();
        }
        catch (Exception e) when (e is KubernetesApiException or KubernetesTransportException)
        {
            // Restart the fault timers after an API outage, so that components are not blamed for the time without an API.
            _ofWork.Interrupt();
            throw;
        }
    }

    private List<Finding> Lasting(string reason) =>
        [.. (_ofNodes.Lasting ?? []).Concat(_ofWork.Lasting ?? []).Select(timed => timed.Finding).Where(one => one.Check == reason)];

    /// <summary>Whether any worker is not Ready, or most workers are under resource pressure.</summary>
    private bool AreWorkersDown()
    {
        var findings = Lasting(ConditionReasons.WorkersNotReady);
        return findings.Exists(finding => finding.IsError) || findings.Count * 2 > _workers;
    }

    private IEnumerable<(string Reason, string Message)> WorkerFaults() =>
        Listed(ConditionReasons.WorkersSilent).Concat(AreWorkersDown() ? Workers() : []);

    private IEnumerable<(string Reason, string Message)> Workers() =>
        from listed in Listed(ConditionReasons.WorkersNotReady)
        select (
            listed.Reason,
            FormattableString.Invariant($"{Lasting(listed.Reason).Count} of {_workers} workers take no pods: {listed.Message}")
        );

    private IEnumerable<(string Reason, string Message)> Listed(string reason)
    {
        var findings = Lasting(reason).OrderBy(finding => finding.Severity).ToList();
        var more = findings.Count > MaxListed ? FormattableString.Invariant($"; and {findings.Count - MaxListed} more") : "";
        return findings.Count == 0 ? [] : [(reason, string.Join("; ", findings.Take(MaxListed).Select(finding => finding.What)) + more)];
    }
}
