using System.Collections.Concurrent;
using System.Text.Json;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient.Resilience;
using Cpctl.NodeLocal;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.Planning;
using Cpctl.Workstation.Apply;
using Cpctl.Workstation.Files;
using Cpctl.Workstation.Hosts;
using Cpctl.Workstation.OnNode;
using Cpctl.Workstation.Ssh;

namespace Cpctl.Workstation.Recover;

/// <summary>
/// <c>cpctl recover -f</c>: gathers what remains of a cluster, lets <see cref="RecoveryPlanner"/> choose how to recover it, and does so.
/// </summary>
public sealed class ClusterRecovery(
    ClusterFile file,
    SshOptions ssh,
    RestoreSource source,
    BackupOpenDependencies access,
    bool isDryRun,
    TimeProvider time,
    IHostProgress progress
) : IDisposable
{
    private static readonly TimeSpan ApiLimit = TimeSpan.FromMinutes(2);

    /// <summary>
    /// How long to wait for clients to reconnect. After an outage, a client such as kube-proxy backs off for up to a minute, and does so
    /// again when it finds that its resourceVersion is too old.
    /// </summary>
    private static readonly TimeSpan ReconnectLimit = TimeSpan.FromSeconds(150);

    private readonly BackupSearch _search = new(file, source, time) { Access = access };
    private readonly ApplyAndRecoverSteps _run = new(file, ssh, isDryRun, time, progress)
    {
        GivenPin = source.AuthorityPin,
        ReconnectLimit = ReconnectLimit,
    };
    private readonly ConcurrentDictionary<RemoteHost, SurvivingMember> _disks = [];

    /// <summary>The chosen recovery method; null if the cluster works and needs none.</summary>
    private RecoveryDecision? _decision;

    private IReadOnlyList<RemoteHost> Hosts => _run.Fleet.Hosts;

    private Guid? Cluster => _run.ControlPlaneNodes.FirstOrDefault()?.Facts!.Node!.ClusterId;

    /// <summary>Inspects all hosts and proposes a recovery. Its only change is to install this cpctl on control-plane nodes.</summary>
    /// <returns>What is left, and what <see cref="RunAsync"/> would do.</returns>
    /// <exception cref="CpctlException">No recovery is possible, or none is safe.</exception>
    public async Task<RecoveryProposal> ProposeAsync(CancellationToken cancellationToken)
    {
        await _run.OpenAsync(cancellationToken);
        var (steps, rejected) = await TryFindApiHostAsync(cancellationToken) is var (apiHost, answer)
            ? Replacement(apiHost, answer)
            : await WayBackAsync(cancellationToken);
        return new RecoveryProposal([.. Hosts.Select(host => (host.Label, host.Name, StateOf(host)))], steps, rejected);
    }

    public Task<ApplyOrRecoverReport> RunAsync(CancellationToken cancellationToken) =>
        _run.ReportAsync(async () =>
        {
            if (_decision is not null)
                await FollowAsync(_decision, cancellationToken);
            _run.Notes.AddRange(Hosts.SelectMany(host => host.PhaseWarnings.Select(warning => $"{host.Name}: {warning}")));
            (KubectlHost KubectlHost, ClusterResponse Answer) found = default;
            await new Polling(time, TimeSpan.FromSeconds(1)).UntilAsync(
                "the cluster's API",
                ApiLimit,
                async token =>
                {
                    found = await TryFindApiHostAsync(token) ?? default;
                    return found.KubectlHost is null ? "it answers on no control-plane host" : null;
                },
                _ => { },
                "See `cpctl status` on a control-plane host, and run the same command again.",
                cancellationToken
            );
            var answer = found.Answer!;
            var distrusting = HostCATrustRules.WorkersWithoutCA(
                _run.Fleet.Working,
                found.KubectlHost!.Host,
                _decision?.Chosen?.Backup is not null
            );
            if (_decision is not null || distrusting.Count > 0)
            {
                var forgotten = _run.Fleet.Working.Where(host =>
                    _decision is not null
                    && host is { IsNode: true, IsControlPlane: false }
                    && answer.Members.All(member => member.Name != host.Name)
                );
                await Fleet.EachAsync(
                    forgotten.Union(distrusting),
                    host => _run.ResetAsync(host, abandons: false, cancellationToken),
                    cancellationToken
                );

                // Mark replaced workers as unhealthy: the recovered data may show one as Ready although another machine has taken its name.
                answer = answer with
                {
                    Members = [.. answer.Members.Select(one => IsSucceeded(one) ? one with { IsHealthy = false } : one)],
                };
            }

            await _run.RunAsync(found.KubectlHost!, answer, IsLost, cancellationToken);
            if (EffectiveSpec.IsLater(file.Spec.Version, _run.Setup.Version))
                _run.Notes.Add($"The cluster runs {_run.Setup.Version}: `cpctl apply` upgrades it to the file's {file.Spec.Version}.");
        });

    public void Dispose() => _run.Dispose();

    private bool IsLost(NodeInfo member) => !member.IsHealthy && (member.IsControlPlane || IsSucceeded(member));

    private bool IsSucceeded(NodeInfo member) =>
        !member.IsControlPlane && Hosts.Any(host => host.Facts is { IsBare: true } && host.Name == member.Name);

    private string StateOf(RemoteHost host) => RecoveryProposalText.StateOf(host, _disks.GetValueOrDefault(host));

    private RemoteHost Named(string? name) => Hosts.First(host => host.Facts is not null && (host.Name ?? host.Label) == name);

    /// <summary>Whether a host may have etcd data. With spec.controlPlane set, an unreachable worker may have been promoted.</summary>
    private bool MayHaveData(RemoteHost host) =>
        host.IsControlPlane
        || host.Facts is { IsNode: true, Node.Role: NodeRole.ControlPlane }
        || (host.Facts is null && file.Spec.ControlPlane is not null);

    private async Task<(KubectlHost KubectlHost, ClusterResponse Answer)?> TryFindApiHostAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await KubectlHost.FindAsync(
                _run.ControlPlaneNodes,
                _run.Request(objects: null, isDryRun: true),
                time,
                cancellationToken
            );
        }
        catch (CpctlException e) when (e.Code == ExitCode.Unreachable)
        {
            return null;
        }
    }

    /// <returns>The steps that replace lost nodes (none if there are none), and the rejected options.</returns>
    private (IReadOnlyList<string> Steps, IReadOnlyList<string> Rejected) Replacement(KubectlHost apiHost, ClusterResponse answer)
    {
        NodeMembershipPlan.RecognizeWiped(Hosts, answer.Namings());
        var plan = NodeMembershipPlan.Of(Hosts, answer.Members, IsLost);
        var lost = plan.RemovedFirst.Concat(plan.Joins.SelectMany(join => join.Replaces)).Select(member => member.Name).ToList();
        List<string> steps = [.. lost.Count > 0 ? [$"Remove the lost nodes {string.Join(", ", lost)}."] : Array.Empty<string>()];
        steps.AddRange(RecoveryProposalText.Joining(plan.Joins.Select(join => join.Host)));
        if (HostCATrustRules.WorkersWithoutCA(_run.Fleet.Working, apiHost.Host, isRestored: false) is [_, ..] workers)
            steps.Add($"Reset and rejoin workers that distrust the cluster's CA: {string.Join(", ", workers.Select(one => one.Name))}.");
        BackupCandidate[] asked = (source.Backup ?? source.At) is null ? [] : [new(source.Backup ?? "of the cluster", source.At, null)];
        var decision = RecoveryPlanner.Judge(new RecoveryInventory([], asked) { Serves = true });

        // Reject --backup and --at if there is nothing left to recover. They are allowed while an interrupted recovery is being resumed.
        return asked.Length > 0 && steps.Count == 0 && answer.IsVerified
            ? throw new CpctlException(
                ExitCode.Refused,
                $"{(source.Backup is null ? $"--at {source.At}" : $"--backup {source.Backup}")} is not used",
                "etcd has its quorum, and no node is lost",
                "To take the running cluster back, use `cpctl restore objects` or `cpctl restore --in-place`."
            )
            : (steps.Count == 0 ? steps : ["etcd has its quorum: no data is lost.", .. steps], RecoveryOptionText.Rejected(decision));
    }

    private async Task<(IReadOnlyList<string> Steps, IReadOnlyList<string> Rejected)> WayBackAsync(CancellationToken cancellationToken)
    {
        var hosts = await ExamineAsync(cancellationToken);
        _search.HasCpctl = _run.Setup.HasCpctl;
        var backups = await _search.FindAsync([.. _run.Fleet.Working], Cluster, cancellationToken);
        _decision = RecoveryPlanner.Judge(
            new RecoveryInventory(hosts, backups) { At = _search.At is NewestBackupFinder.Latest ? null : _search.At }
        );
        List<string> rejected = [.. RecoveryOptionText.Rejected(_decision), .. _search.Problems];
        if (_decision.Refusal is { } refusal)
            throw refusal;
        if (_decision.Chosen is null)
            throw NoWay(hosts, rejected);
        if (_decision.Chosen.Backup is not null)
            _ = _search.RequireKey();
        var silent = Hosts.Where(host => host.Facts is null && MayHaveData(host));
        return (RecoveryProposalText.Steps(_decision, [.. _run.Fleet.Working], silent, time.GetUtcNow()), rejected);
    }

    private CpctlException NoWay(List<RecoveryHostState> hosts, List<string> rejected) =>
        hosts.Exists(host => host.MayRestore)
            ? new(
                ExitCode.BadInput,
                "the cluster can only be restored, which needs a backup",
                string.Join('\n', rejected.Prepend("no host has etcd's data, and no backup was found that can be restored")),
                "Name one with --backup."
            )
            : new(
                ExitCode.Unreachable,
                "no etcd data is left, and no control-plane host is free for a restore",
                string.Join('\n', Hosts.Where(MayHaveData).Select(host => $"{host.Label}: {StateOf(host)}")),
                "Switch the hosts on, or add a new control-plane host to the file."
            );

    private async Task<List<RecoveryHostState>> ExamineAsync(CancellationToken cancellationToken)
    {
        await Fleet.EachAsync(
            _run.ControlPlaneNodes,
            async host =>
            {
                var found = await host.DoAsync("reading etcd's data", RemoteScript.Cpctl("for-workstation", "survivor"), cancellationToken);
                _disks[host] = JsonSerializer.Deserialize(found, WorkstationRequestJson.Default.SurvivingMember)!;
                host.Rest(StateOf(host));
            },
            cancellationToken
        );
        HostInventoryBuilder.RequireExamined(
            Hosts.Where(host => MayHaveData(host) || _disks.Values.Any(disk => disk.Absent.Contains(host.Name)))
        );
        return [.. _run.Fleet.Working.Select(host => HostInventoryBuilder.Of(host, _disks.GetValueOrDefault(host)))];
    }

    private async Task FollowAsync(RecoveryDecision decision, CancellationToken cancellationToken)
    {
        var (option, stopped) = (decision.Chosen!, decision.Stopped.Select(Named).ToList());
        var host = Named(option.Host);
        if (option.Backup is null)
        {
            await StopAsync(stopped, option, cancellationToken);
            string[] off = option.Disk!.Absent.Count == 0 ? [] : [$"--absent-are-off={string.Join(',', option.Disk.Absent)}"];
            var said = new List<string>();
            var script = RemoteScript.Cpctl(["recover", "quorum", "--yes", .. off]) with { OnError = said.Add };
            await host.DoAsync("recover quorum", script, cancellationToken);
            _run.Notes.AddRange(said.TakeWhile(line => !line.StartsWith('[')).Select(line => $"{host.Name}: {line}"));
            host.Changes.Add("recover quorum");

            var workers = _run.Fleet.Working.Where(one => one is { IsNode: true, IsControlPlane: false });
            await Fleet.EachAsync(workers, RestartKubeProxyAsync, cancellationToken);
            return;
        }

        var restore = new RemoteRestore(file, _search.RequireKey(), host, option.Backup, time);
        var installsKubelet = _run.Fleet.Working.Any(one => !one.Facts!.Has("has-kubelet") || one.Facts.OwnKubelet is not null);
        var backup = option.Backup.Version is null && installsKubelet ? await TryOpenAsync() : option.Backup;
        _run.Setup.Version = backup.Version ?? file.Spec.Version;
        await PrepareAsync(_run.Fleet.Working.Except(stopped), host, cancellationToken);
        if (stopped.Count > 0)
        {
            await _run.Setup.InstallCpctlAsync(host, cancellationToken);
            await StopAsync(stopped, option with { Backup = await restore.VerifyAsync(Cluster, cancellationToken) }, cancellationToken);
            await PrepareAsync(stopped, host, cancellationToken);
        }

        // Give hosts their former names only now, because the recovery decision refers to their current names. The former names are in the
        // backup, which is slow to open, so it is opened only if a host may have had another name or address.
        if (backup.Version is null && _run.Fleet.Working.Any(NodeMembershipPlan.MayHaveHadAnotherNaming))
            backup = await TryOpenAsync();
        NodeMembershipPlan.RecognizeWiped(Hosts, backup.Nodes ?? []);
        await restore.RunAsync(_run, cancellationToken);
        await host.SurveyAsync(time, cancellationToken);
        host.Changes.Add("restore");

        // A worker's cpctl may be too old for this command. It then fails, and kube-proxy reconnects by itself.
        async Task RestartKubeProxyAsync(RemoteHost worker)
        {
            var result = await worker.RunAsync(RemoteScript.Cpctl("for-workstation", "restart-kube-proxy"), cancellationToken);
            if (result is { ExitCode: 0, Output.Length: > 0 })
                _run.Warn(worker, result.Output.Trim());
        }

        async Task<BackupCandidate> TryOpenAsync()
        {
            try
            {
                await _run.Setup.InstallCpctlAsync(host, cancellationToken);
                return await restore.VerifyAsync(Cluster, cancellationToken);
            }
            catch (CpctlException)
            {
                // Continue: the host may only lack packages installed next, such as CA certificates. The restore reports other errors.
                return option.Backup!;
            }
        }
    }

    private async Task PrepareAsync(IEnumerable<RemoteHost> hosts, RemoteHost restoring, CancellationToken cancellationToken)
    {
        await _run.PrepareAsync(hosts.Where(host => !host.IsNode), configuration: null, cancellationToken);
        if (restoring.Failure is not null)
            throw new CpctlException(ExitCode.Failed, "nothing was restored", $"{restoring.Label} is not ready", "Correct its error.");
    }

    /// <summary>
    /// Stops etcd on the hosts and archives its data. The recovery decision is checked again first: the user may have confirmed it minutes
    /// after the proposal, and the backup may have turned out older than it was listed. A failure on any host ends the recovery.
    /// </summary>
    private async Task StopAsync(List<RemoteHost> stopped, RecoveryOption option, CancellationToken cancellationToken)
    {
        if (stopped.Count == 0)
            return;
        var now = RecoveryPlanner.Judge(
            new RecoveryInventory(await ExamineAsync(cancellationToken), option.Backup is null ? [] : [option.Backup])
        );
        if (now.Refusal is { } refusal)
            throw refusal;
        if ((now.Chosen?.Host, now.Chosen?.Backup) != (option.Host, option.Backup) || !now.Stopped.SequenceEqual(_decision!.Stopped))
        {
            throw new CpctlException(
                ExitCode.Refused,
                "the proposal no longer holds",
                string.Join(
                    '\n',
                    RecoveryOptionText.Rejected(now).Prepend("the nodes have changed, or the backup is older than its listing says")
                ),
                "No node was stopped. Move such a backup away, and run the same command again."
            );
        }

        foreach (var host in stopped)
        {
            await _run.Setup.InstallCpctlAsync(host, cancellationToken);
            await _run.ResetAsync(host, abandons: true, cancellationToken);
        }
    }
}

/// <summary>What remains of a cluster, and the proposed recovery.</summary>
/// <param name="Steps">One sentence for each step; empty if nothing needs to be recovered.</param>
/// <param name="Rejected">The other recovery options, each with the reason for its rejection.</param>
public sealed record RecoveryProposal(
    IReadOnlyList<(string Host, string? Name, string State)> Hosts,
    IReadOnlyList<string> Steps,
    IReadOnlyList<string> Rejected
);
