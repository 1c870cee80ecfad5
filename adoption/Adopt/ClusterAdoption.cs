using System.Text.Json.Nodes;
using Cpctl.Adoption.Access;
using Cpctl.Adoption.Comparison;
using Cpctl.Adoption.Nodes;
using Cpctl.Adoption.Tasks;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.Bootstrap.Join;
using Cpctl.Bootstrap.Kubeadm;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Resilience;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Host;
using Cpctl.NodeLocal.Phases;
using Cpctl.Pki.Joining;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.Restore;

namespace Cpctl.Adoption.Adopt;

/// <summary>
/// <c>cpctl adopt start</c>: takes over a running kubeadm cluster: control-plane nodes one at a time, then workers in batches. In a cpctl
/// cluster, it installs agents on the workers that have none.
/// </summary>
/// <param name="planText">Formats the plan that the user confirms.</param>
public sealed class ClusterAdoption(
    BackupOpenDependencies access,
    AdoptionOptions options,
    IUserDialog dialog,
    Func<AdoptionPlan, string> planText
)
{
    private const string Refusal = "the cluster can't be adopted";

    private static readonly TimeSpan TokenLife = TimeSpan.FromMinutes(30);

    private readonly NodeServices _services = access.Services;
    private ClusterAdminAccess _cluster = null!;
    private NodeTaskRunner _tasks = null!;
    private AdoptionRecord _record = null!;
    private IReadOnlyDictionary<NodeTaskTarget, JsonObject> _kubelets = new Dictionary<NodeTaskTarget, JsonObject>();
    private JsonObject? _workerSpec;
    private string? _bundle;
    private bool _isNewNamespace;

    /// <returns>The closing message.</returns>
    /// <exception cref="CpctlException">
    /// Exit code 3: the adoption is refused, and nothing has changed. Exit code 1: it failed on a node, which is rolled back to kubeadm.
    /// </exception>
    public Task<string> RunAsync(CancellationToken cancellationToken) =>
        ApiErrorTranslator.ExplainAsync(() => AdoptAsync(cancellationToken));

    private async Task<string> AdoptAsync(CancellationToken cancellationToken)
    {
        // On a kubeadm node, plan before reading the adoption record: if the API is broken, only the planner tells the user why.
        var isUntouched = KubeadmNode.TryRead(_services.Paths, _services.Host) is not null;
        var plan = isUntouched ? await new AdoptionPlanner(_services, options).RunAsync(cancellationToken) : null;
        if (plan is { ControlPlane: null })
            throw Refused(plan.Refusals);

        using var cluster = await ClusterAdminAccess.OpenAsync(_services, [], cancellationToken);
        var stored = await AdoptionRecord.TryReadAsync(cluster, cancellationToken);
        _record =
            stored is not null ? Resumed(stored)
            : plan is not null ? plan.Record ?? throw Refused(plan.Refusals)
            : new AdoptionRecord(AdoptionOperation.Adoption, await cluster.LiveSpecAsync(cancellationToken), []);
        var isNew = stored is null && plan is not null;
        if (isNew && !options.IsConfirmed)
            dialog.Confirm(planText(plan!));

        (_cluster, _tasks) = (cluster, new NodeTaskRunner(_services, cluster));
        var (workers, skipped) = await WorkersAsync(cancellationToken);
        NodeTaskTarget[] members =
        [
            .. _record.ControlPlane.Where(node => _record.Origin is not null && !_record.Adopted.Contains(node.Name)),
        ];
        if (members.Length + workers.Count > 0)
        {
            _kubelets = await KubeletPools.ReadAsync(cluster, [.. members, .. workers], cancellationToken);
            await AdoptionPhase.RunAllAsync(
                dialog,
                [
                    new("check", (progress, token) => CheckAsync([.. members, .. workers], isNew ? plan : null, progress, token)),
                    .. members.Length > 0 && _record.Changed.Count == 0
                        ? [new AdoptionPhase("backup", BeginAsync)]
                        : Array.Empty<AdoptionPhase>(),
                    .. members.Select(node => new AdoptionPhase($"node {node.Name}", (progress, token) =>
                        NodesAsync([node], progress, token)
                    )),
                    .. workers.Count > 0
                        ? [new AdoptionPhase("workers", (progress, token) => NodesAsync(workers, progress, token))]
                        : Array.Empty<AdoptionPhase>(),
                ],
                cancellationToken
            );
        }

        foreach (var line in skipped)
            dialog.Warn($"{line}. Run `cpctl adopt start` again later.");
        return _tasks.ComparisonText + Closing(members.Length + workers.Count);
    }

    private static CpctlException Refused(IEnumerable<string> reasons, string remedy = "Correct this, then run the same command again.") =>
        new(ExitCode.Refused, Refusal, string.Join('\n', reasons), $"{remedy} Nothing was changed.");

    private AdoptionRecord Resumed(AdoptionRecord stored)
    {
        if (stored.Kind != AdoptionOperation.Adoption)
        {
            throw Refused(
                ["it is being returned to kubeadm"],
                $"Finish that with `cpctl {(stored.Kind == AdoptionOperation.Abort ? "adopt abort" : "eject")}`."
            );
        }

        var asked = SpecPatch.Merge(stored.Spec, options.Patch?.Fields ?? []);
        if (options.Image is { } image)
            asked["images"]!["cpctl"] = image;
        return RestorePatch.Differences(stored.Spec, asked).ToList() is { Count: > 0 } differences
            ? throw Refused(
                differences.Prepend("its adoption has begun with other settings"),
                "Leave --patch and --image out, or run `cpctl adopt abort` first."
            )
            : stored;
    }

    /// <summary>Finds the workers that still need an agent: those with no ControlPlaneNode, or with an unfinished adoption.</summary>
    private async Task<(IReadOnlyList<NodeTaskTarget> Able, IReadOnlyList<string> Skipped)> WorkersAsync(
        CancellationToken cancellationToken
    )
    {
        if (options.SkipsWorkers)
            return ([], []);

        var managed = await _cluster.ManagedNodesAsync(cancellationToken);
        var unfinished = _record.Changed.Select(node => node.Name).Except(_record.Adopted, StringComparer.Ordinal);
        var finished = managed
            .Select(node => node.Metadata.Name!)
            .Except(unfinished, StringComparer.Ordinal)
            .Concat(_record.ControlPlane.Select(node => node.Name))
            .ToHashSet(StringComparer.Ordinal);
        var nodes = await _cluster.Api.ListAllAsync(ResourceTypes.Nodes, null, null, cancellationToken);

        // A worker that is adopted later gets the cluster's current settings and image.
        if (_record.Adopted.Count > 0 && _record.ControlPlane.All(node => _record.Adopted.Contains(node.Name)))
            _workerSpec = await _cluster.LiveSpecAsync(cancellationToken);
        return AdoptionRules.Workers(nodes.Where(node => !finished.Contains(node.Metadata.Name!)), _record.ReadSpec());
    }

    private NodeTask TaskFor(NodeTaskTarget node, NodeTaskKind action) =>
        (_record with { Spec = _workerSpec ?? _record.Spec }).TaskFor(node, action) with
        {
            RunningKubelet = _kubelets.GetValueOrDefault(node),
        };

    /// <param name="plan">The adoption plan; null if an earlier run has already begun the adoption.</param>
    private async Task CheckAsync(NodeTaskTarget[] nodes, AdoptionPlan? plan, IPhaseProgress progress, CancellationToken cancellationToken)
    {
        _isNewNamespace = await _tasks.EnsureNamespaceAsync(progress, cancellationToken);
        try
        {
            var members = _record.ControlPlane;
            string[] names = [.. members.SelectMany(node => new[] { node.Name, node.Ip, node.SecondIp }).OfType<string>()];
            var shown = plan is null ? null : new AdoptionPlanSummary(NodeComparison.Items(plan.Differences, members[0].Ip), names);

            // Skip nodes whose adoption has started: they already passed the check, and may be restarting.
            var checks = nodes
                .Where(node => !_record.Changed.Any(other => other.Name == node.Name))
                .Select(node => TaskFor(node, NodeTaskKind.CheckAdoption) with { Plan = node.Name == plan?.Nodes[0] ? null : shown });
            var results = await _tasks.CheckAsync(checks, Refusal, progress, cancellationToken);

            // A resumed adoption can't change the NodePools of control-plane nodes: their settings are already in the first revision.
            string[] settled = plan is null ? [.. _record.ControlPlane.Select(node => node.Name)] : [];
            _record = _record.WithPools(results.Where(result => !settled.Contains(result.Key, StringComparer.Ordinal)));
            string[] losses =
            [
                .. from result in results
                from loss in result.Value.Losses ?? []
                group result.Key by loss into same
                select $"{NameList.Of(same)}: {same.Key}",
                .. from result in results
                where result.Value.PoolKubelet != _record.Pools?.GetValueOrDefault(result.Key)
                select $"{result.Key}: its kubelet's settings differ from those with which the adoption began",
                .. plan?.LeftOut.Except(results.Values.SelectMany(result => result.Losses ?? []), StringComparer.Ordinal) ?? [],
            ];
            if (losses.Length > 0 && !options.AcceptsLosses)
            {
                throw Refused(
                    losses.Prepend("nodes would lose settings, or get those of the first node"),
                    "Make the nodes agree, or add --accept-losses."
                );
            }

            foreach (var loss in losses)
                progress.Warn(loss);
        }
        catch (Exception) when (_isNewNamespace && !cancellationToken.IsCancellationRequested)
        {
            await _tasks.DeleteNamespaceAsync(progress, cancellationToken);
            throw;
        }
    }

    private async Task BeginAsync(IPhaseProgress progress, CancellationToken cancellationToken)
    {
        // Back up only if there is no adoption record yet. Otherwise an earlier run made the backup, before it added cpctl's objects.
        if (await AdoptionRecord.TryReadAsync(_cluster, cancellationToken) is null)
        {
            try
            {
                _bundle = await SafetyBackup.MakeAsync(access, _record.ReadSpec(), progress, cancellationToken);
            }
            catch (Exception) when (_isNewNamespace && !cancellationToken.IsCancellationRequested)
            {
                await _tasks.DeleteNamespaceAsync(progress, cancellationToken);
                throw;
            }

            await _record.SaveAsync(_cluster, cancellationToken);
        }

        progress.Report("creating cpctl's objects");
        await new AdoptionObjectCreator(_services, _cluster).EnsureAsync(_record, cancellationToken);
    }

    private async Task NodesAsync(IReadOnlyList<NodeTaskTarget> nodes, IPhaseProgress progress, CancellationToken cancellationToken)
    {
        foreach (var batch in NodeBatch.Split(nodes, (_record with { Spec = _workerSpec ?? _record.Spec }).ReadSpec().Rollout))
        {
            _record = batch.Nodes.Aggregate(_record, (rest, node) => rest.Without(node));
            _record = await (_record with { Changed = [.. _record.Changed, .. batch.Nodes] }).SaveAsync(_cluster, cancellationToken);
            await _tasks.UntilReadyAgainAsync(
                batch,
                () => batch.RunAsync(ChangeAsync, SaveAsync, Failure, progress.Report),
                progress,
                cancellationToken
            );
        }

        async Task<string?> ChangeAsync(NodeTaskTarget node, Action<string> report)
        {
            var task = TaskFor(node, NodeTaskKind.Adopt);
            return node.IsWorker
                ? await JoinAsync(task, report, cancellationToken)
                : (await _tasks.RunComparingAsync(task, report, cancellationToken)).Problem
                    ?? await UnreachableAsync(node, report, cancellationToken);
        }

        async Task SaveAsync(IReadOnlyList<NodeTaskTarget> done)
        {
            _record = _record with { Adopted = [.. _record.Adopted, .. done.Select(node => node.Name)] };
            await _record.SaveAsync(_cluster, cancellationToken);
        }

        static CpctlException Failure(string names, string problems) =>
            new(
                ExitCode.Failed,
                $"the adoption of {names} failed",
                problems,
                "Correct this and run the same command again, or return all nodes to kubeadm with `cpctl adopt abort`."
            );
    }

    /// <summary>Probes an adopted node's API server to detect a firewall. On failure, rolls that node back and returns the error.</summary>
    private async Task<string?> UnreachableAsync(NodeTaskTarget node, Action<string> report, CancellationToken cancellationToken)
    {
        try
        {
            await new Polling(_services.Time).UntilAsync(
                $"its API server to answer {_tasks.Own}",
                TimeSpan.FromSeconds(30),
                token => _cluster.ServerFaultAsync(node.Ip, token),
                report,
                "",
                cancellationToken
            );
            return null;
        }
        catch (CpctlException e)
        {
            var back = await _tasks.RunAsync(TaskFor(node, NodeTaskKind.Abort), report, cancellationToken);
            return $"{e.Message}\nA firewall must let port 6443 in.\n" + (back.Problem ?? "The node runs kubeadm's files again.");
        }
    }

    /// <returns>Why the worker has no agent; null if it has one.</returns>
    private async Task<string?> JoinAsync(NodeTask task, Action<string> report, CancellationToken cancellationToken)
    {
        await new AdoptionObjectCreator(_services, _cluster).EnsureWorkerAsync(task, cancellationToken);
        var (node, tokens) = (task.Node, new BootstrapTokenStore(_cluster.Api, _services.Time) { Adopts = task.Node.Name });
        var token = await _cluster.RetryAsync(
            () => tokens.CreateAsync(NodeRole.Worker, TokenLife, $"adoption of {node.Name}", cancellationToken),
            cancellationToken
        );
        var pin = SignerSet.TryLoad(_services.Paths)!.Cluster.Active.Pin;
        var join = new JoinArguments(task.Spec.ControlPlaneEndpoint!, token.Value, pin.Value, node.Name, node.Ip, IsWorker: true);
        var result = await _tasks.RunComparingAsync(task with { Join = join }, report, cancellationToken);
        await _cluster.RetryAsync(() => tokens.DeleteAsync(token.Value, cancellationToken), cancellationToken);

        // If the join failed, delete the ControlPlaneNode, so that the worker counts as a kubeadm node and not as one whose agent is down.
        if (result.Problem is not null)
            await _cluster.Api.DeleteAsync(ResourceTypes.ControlPlaneNodes, null, node.Name, cancellationToken);
        return result.Problem;
    }

    private string Closing(int adopted) =>
        adopted == 0
            ? "There is no node to adopt. Nothing to do.\n"
            : $"cpctl manages {NameList.Of(_record.Adopted)}.\n"
                + (_bundle is null ? "" : $"The cluster as it was before is in {_bundle}.\n")
                + "Next: `cpctl status`. Change settings with `kubectl edit controlplane cluster`.\n"
                + (_record.Origin is null ? "" : "`cpctl adopt abort` restores the old files; later, `cpctl eject` goes back.\n");
}
