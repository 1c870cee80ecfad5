using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Api.Contract.Text;
using Cpctl.KubeClient.Resilience;
using Cpctl.NodeLocal.Host;
using Cpctl.StaticPods.Rollouts;
using Cpctl.Workstation.Files;
using Cpctl.Workstation.Hosts;
using Cpctl.Workstation.OnNode;

namespace Cpctl.Workstation.Apply;

/// <summary>Applies the cluster file's images, kubelet, objects and endpoint to a running cluster, and waits for the rollout.</summary>
/// <param name="limit">How long to follow the rollout; null not to wait for it.</param>
internal sealed class ClusterSpecApplier(
    ClusterFile file,
    ApplyAndRecoverSteps run,
    KubectlHost apiHost,
    bool isDryRun,
    TimeSpan? limit,
    TimeProvider time
)
{
    /// <summary>
    /// How long a reported rollout failure is ignored as possibly left over from an earlier kubelet or upgrade trial. metadata.generation
    /// can't tell, because staging a kubelet does not change it.
    /// </summary>
    private static readonly TimeSpan StaleFailureLimit = TimeSpan.FromSeconds(20);

    /// <summary>When this run requested the rollout of a kubelet that it copied to hosts; null if it has not.</summary>
    private long? _staged;

    /// <summary>When this run reapplied the file after an undone upgrade trial, whose status lingers briefly; null if it has not.</summary>
    private long? _retriedAt;

    /// <summary>The version that this run asks the cluster to run.</summary>
    private string _version = "";

    private bool _hasWaited;

    /// <summary>Reports a complete rollout as Pending until every node that got a new kubelet binary runs it. Pure.</summary>
    public static RolloutReport WithKubelets(RolloutReport complete, IEnumerable<NodeInfo> staged, string version) =>
        staged.FirstOrDefault(member => member.Kubelet is not null && !EffectiveSpec.IsSame(member.Kubelet, version)) is { } behind
            ? new(complete.LatestRevision, RolloutPhase.Pending, $"{behind.Name} does not run kubelet {version}", Paused: false, [])
            : complete;

    /// <summary>
    /// Adjusts a complete rollout's report if an upgrade trial delays the kubelets; else null. It is complete once the trial runs. Pure.
    /// </summary>
    public static RolloutReport? WithTrial(RolloutReport complete, UpgradeTrialStatus? trial, string version) =>
        (trial?.Version == version ? trial.Phase : null) switch
        {
            TrialPhases.Running => complete,
            TrialPhases.RollingOut or TrialPhases.Undoing => Reported(complete, RolloutPhase.Pending, trial),
            TrialPhases.Undone => Reported(complete, RolloutPhase.Failed, trial),
            _ => null,
        };

    /// <summary>The Kubernetes version to run: the cluster file's, unless an automatic update has installed a later one. Pure.</summary>
    public static string VersionOf(ControlPlaneSpec spec, string? running) =>
        running is not null && (spec.Version.Length == 0 || (spec.Updates is not null && EffectiveSpec.IsLater(running, spec.Version)))
            ? running
            : spec.Version;

    /// <summary>
    /// Whether the API endpoint must first move to the node's own address, so that the operator can drop a virtual IP that the file no
    /// longer has. This is automatic only with one node: with more, clients may depend on the virtual IP. Pure.
    /// </summary>
    public static bool LeavesVirtualAddress(ClusterResponse found, ControlPlaneSpec spec) =>
        found is { Members.Count: 1, VirtualEndpoint: { } address } && !spec.VirtualAddresses.Contains(address, StringComparer.Ordinal);

    /// <param name="found">The cluster's answer to a dry run of applying the file's objects.</param>
    /// <returns>The cluster's state afterwards.</returns>
    public async Task<ClusterResponse> ApplyAsync(ClusterResponse found, CancellationToken cancellationToken)
    {
        var endpoint = found.Endpoint;
        var wanted = endpoint is null ? null : HostCompatibility.Endpoint(run.Fleet.Hosts, file.Spec);
        if (wanted is not null && wanted != endpoint && LeavesVirtualAddress(found, file.Spec))
        {
            endpoint = new NodeNaming("", found.Members[0].Ip).Endpoint(ComponentPorts.ApiServer);
            await MoveAsync(endpoint, cancellationToken);
            found = await apiHost.AskAsync(run.Request(isDryRun ? null : file.Objects, isDryRun: true), cancellationToken);
            if (isDryRun)
                run.Notes.Add("The file's settings can be checked only when the endpoint has left the virtual address.");
        }

        if (RequireAccepted(found).Refusals.Count > 0)
            run.Notes.Add($"No setting or pool is applied while the cluster refuses changes: {string.Join(' ', found.Refusals)}");

        // Open firewalls first, because a rollout or a promotion may need further ports.
        var nodes = run.Fleet.Working.Where(host => host.IsNode);
        await Fleet.EachAsync(nodes, host => run.Setup.OpenFirewallAsync(host, cancellationToken), cancellationToken);

        // Set the proxy before a rollout pulls images. That restarts the container runtime, so change one node at a time.
        foreach (var node in nodes.ToList())
        {
            await Fleet.EachAsync([node], host => run.Setup.SetProxyAsync(host, cancellationToken), cancellationToken);
            if (node.Failure is not null)
            {
                run.Notes.Add($"The proxy failed on {node.Label}, so the nodes after it keep their setting.");
                break;
            }
        }

        var version = VersionOf(file.Spec, found.Version);
        var undone = found.Trial is { Phase: TrialPhases.Undoing or TrialPhases.Undone } last && last.Version == version ? last : null;
        if (undone is { Rejected: true })
        {
            run.Notes.Add(
                $"The file has {version}, but its trial was undone, so the cluster stays at {undone.From}. "
                    + $"Apply the file with {undone.From}; after that, {version} begins another trial."
            );
            version = undone.From;
        }
        else if (undone is not null)
        {
            run.Notes.Add($"The last trial of {version} was undone. The file has that version, and so asks for another trial.");
        }

        _version = version;
        await StageAsync(found, version, cancellationToken);
        var answer = isDryRun
            ? found
            : RequireAccepted(await apiHost.AskAsync(run.Request(file.Objects, isDryRun: false), cancellationToken));
        run.Changes.AddRange(answer.Changes);
        if (answer.CredentialsNote is { } note)
            run.Notes.Add(note);
        _staged = run.Fleet.Hosts.Any(host => host.StagedKubelet is not null) ? time.GetTimestamp() : null;
        _retriedAt = undone is not null && answer.Changes.Count > 0 ? time.GetTimestamp() : null;
        if (wanted is not null && wanted != endpoint)
            await MoveAsync(wanted, cancellationToken);
        if (isDryRun || (answer.Version ?? version) == version || run.Fleet.Working.All(host => host.IsNode))
            return answer;

        // Upgrade before hosts join, because their kubelet must not be newer than the API servers.
        await FollowAsync(cancellationToken);
        return await apiHost.StateAsync(cancellationToken);
    }

    /// <summary>Follows the rollout to its end, and notes what still differs from the file.</summary>
    /// <exception cref="CpctlException">The rollout failed, or did not end in time (exit code 1).</exception>
    public async Task FinishAsync(CancellationToken cancellationToken)
    {
        var report = await FollowAsync(cancellationToken);
        if (report.Phase != RolloutPhase.Complete)
        {
            run.Notes.Add($"The rollout is not complete: {report.Reason}. `cpctl rollout status --watch` follows it.");
            return;
        }

        var state = _hasWaited ? await apiHost.StateAsync(cancellationToken) : apiHost.LastAnswer!;
        if (state.Trial is { Phase: TrialPhases.Running })
        {
            run.Notes.Add($"The upgrade is on trial: {UpgradeStatusFormatter.OfTrial(state.Trial)}.");
            run.Notes.Add("Kubelets follow after the commit. If hosts have joined during the trial, run this command again for theirs.");
            return;
        }

        if (_hasWaited || run.Changes.Count > 0)
            run.Notes.Add("The rollout is complete.");
        var behind = state.Members.Where(member =>
            member is { HasKubeletSource: false, Kubelet: not null } && !EffectiveSpec.IsSame(member.Kubelet, state.Version)
        );
        if (state.Version is not null && NameList.Of(behind.Select(member => $"{member.Name} ({member.Kubelet})")) is { Length: > 0 } names)
        {
            run.Notes.Add(
                $"These kubelets are not {state.Version}: {names}. This command upgrades only {StagedKubelet.Installed} of the file's "
                    + "hosts; for a package, set spec.kubelet.source to {type: Package}."
            );
        }
    }

    private static RolloutReport Reported(RolloutReport complete, RolloutPhase phase, UpgradeTrialStatus? trial) =>
        complete with
        {
            Phase = phase,
            Reason = $"the trial of {UpgradeStatusFormatter.OfTrial(trial)}",
        };

    private static ClusterResponse RequireAccepted(ClusterResponse answer) =>
        !answer.IsRefused
            ? answer
            : throw new CpctlException(
                ExitCode.Refused,
                "the cluster would not accept the file's settings",
                string.Join('\n', answer.Refusals),
                "Correct the file, and run the same command again. "
                    + (answer.HasWrittenCredentials ? "Only the registry credentials were changed." : "No setting was changed.")
            );

    private async Task<RolloutReport> RolloutAsync(CancellationToken cancellationToken)
    {
        var report = await apiHost.RolloutAsync(cancellationToken);
        if (report.Phase == RolloutPhase.Failed && _staged is { } recent && time.GetElapsedTime(recent) < StaleFailureLimit)
            return report with { Phase = RolloutPhase.Pending };
        if (report.Phase != RolloutPhase.Complete || (_staged is null && file.Spec.Upgrade?.Trial is null))
            return report;
        var names = run.Fleet.Hosts.Where(host => host.StagedKubelet is not null).Select(host => host.Name).ToList();
        var state = await apiHost.StateAsync(cancellationToken);
        if (WithTrial(report, state.Trial, _version) is not { } tried)
            return WithKubelets(report, state.Members.Where(member => names.Contains(member.Name)), _version);
        var isStale = tried.Phase == RolloutPhase.Failed && _retriedAt is { } at && time.GetElapsedTime(at) < StaleFailureLimit;
        return isStale ? tried with { Phase = RolloutPhase.Pending } : tried;
    }

    private Task StageAsync(ClusterResponse found, string version, CancellationToken cancellationToken)
    {
        var staging = new UpgradeStaging(run.Setup, version, time.GetUtcNow(), isDryRun, run.Warn);
        var hasSource = found.Members.ToDictionary(
            member => member.Name,
            member => member.HasKubeletSource || file.Spec.Kubelet?.Source is not null,
            StringComparer.Ordinal
        );
        return Fleet.EachAsync(
            run.Fleet.Working.Where(host => host.IsNode && hasSource.ContainsKey(host.Name!)),
            host => staging.RunAsync(host, hasSource[host.Name!], cancellationToken),
            cancellationToken
        );
    }

    private async Task MoveAsync(string endpoint, CancellationToken cancellationToken)
    {
        if (!isDryRun)
            await apiHost.MoveEndpointAsync(endpoint, cancellationToken);
        run.Changes.Add($"endpoint {endpoint}");
    }

    private async Task RefuseDeadlockAsync(CancellationToken cancellationToken)
    {
        const string remedy = "Set spec.rollout.allowOutage, or add a third control-plane host, and run the same command again.";
        try
        {
            if ((await apiHost.StateAsync(cancellationToken)).Deadlock is { } why)
                throw new CpctlException(ExitCode.Refused, "the rollout can't finish with two control-plane nodes", why, remedy);
        }
        catch (CpctlException e) when (e.Code != ExitCode.Refused)
        {
            // The API may be down during a rollout. The next poll asks again.
        }
    }

    /// <summary>Waits for the rollout's end, unless a host has failed or a node is not ready: the rollout may then never end.</summary>
    public async Task<RolloutReport> FollowAsync(CancellationToken cancellationToken)
    {
        var report = await RolloutAsync(cancellationToken);
        if (limit is not { } longest)
            return report;
        if (
            !IsOver()
            && run.Fleet.Hosts.All(host => host.Failure is null)
            && await apiHost.StateAsync(cancellationToken) is { Members: var members }
            && members.All(member => member.IsReady)
        )
        {
            // Poll from the workstation: `rollout status --watch` on the host would outlive an interrupted run and keep the host's lock.
            _hasWaited = true;
            await new Polling(time, TimeSpan.FromSeconds(1)).UntilAsync(
                "the rollout",
                longest,
                async token =>
                {
                    report = await RolloutAsync(token);
                    if (report.Phase == RolloutPhase.RollingOut && members.Count(member => member.IsControlPlane) == 2)
                        await RefuseDeadlockAsync(token);
                    return IsOver() ? null : $"rollout: {report.Reason}";
                },
                apiHost.Host.Report,
                "The rollout continues by itself. Run the same command again to follow it, with a longer --timeout.",
                cancellationToken
            );
        }

        return report.Phase != RolloutPhase.Failed
            ? report
            : throw new CpctlException(
                ExitCode.Failed,
                "the rollout has failed",
                report.Reason,
                "Correct the file or the cause, and run the same command again. `cpctl rollout retry` repeats a revision as it is."
            );

        bool IsOver() => report.Phase is RolloutPhase.Complete or RolloutPhase.Failed or RolloutPhase.Paused;
    }
}
