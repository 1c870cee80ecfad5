using System.Net;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.Cluster.History;
using Cpctl.Cluster.Status;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Cpctl.StaticPods.RevisionStorage;
using Cpctl.StaticPods.Rollouts;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cpctl.Overview.Views;

/// <summary>Runs one informer for each kind that the cluster view needs, for as long as the API answers. Read-only.</summary>
internal sealed class ClusterWatch(IKubernetesClient api, TimeProvider time, Action changed) : IAsyncDisposable
{
    private const string OfLegacyOperator =
        "the timeline, and whether the operator still works, because it is of an earlier release: `cpctl status` checks that";

    private readonly CancellationTokenSource _end = new();
    private readonly List<Task> _running = [];
    private readonly List<Func<bool>> _failing = [];
    private readonly SortedSet<string> _hidden = new(StringComparer.Ordinal);
    private Informer<ControlPlane>? _clusters;
    private Informer<ControlPlaneNode>? _nodes;
    private Informer<KubeNode>? _kubeNodes;
    private Informer<NodePool>? _pools;
    private Informer<EtcdBackup>? _backups;
    private Informer<Secret>? _secrets;
    private Informer<ConfigMap>? _history;
    private (string Versions, IReadOnlyList<RevisionView> Views) _revisions = ("", []);
    private (DateTimeOffset? At, long? SeenAt) _renewal;

    public ControlPlane? Cluster => _clusters?.Get(null, ControlPlane.OnlyName);

    public bool IsFailing => _failing.Exists(isFailing => isFailing());

    /// <summary>Returns when every cache is filled.</summary>
    /// <exception cref="KubernetesApiException">The user may not watch the ControlPlane or its nodes.</exception>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        var system = new InformerOptions { Namespace = WellKnownNames.SystemNamespace };
        await Task.WhenAll(
            WatchAsync(ResourceTypes.ControlPlanes, new(), null, cache => _clusters = cache),
            WatchAsync(ResourceTypes.ControlPlaneNodes, new(), null, cache => _nodes = cache),
            WatchAsync(ResourceTypes.Nodes, new(), "the readiness of workers", cache => _kubeNodes = cache),
            WatchAsync(ResourceTypes.NodePools, new(), "the state of pools", cache => _pools = cache),
            WatchAsync(ResourceTypes.EtcdBackups, new(), "single backups", cache => _backups = cache),
            WatchAsync(
                ResourceTypes.Secrets,
                system with
                {
                    LabelSelector = RevisionSecret.LabelSelector,
                },
                "the diffs of revisions",
                cache => _secrets = cache
            ),
            WatchAsync(
                ResourceTypes.ConfigMaps,
                system with
                {
                    FieldSelector = $"metadata.name={OperationHistory.Name}",
                },
                "the timeline",
                cache => _history = cache
            )
        );

        async Task WatchAsync<T>(ResourceType<T> type, InformerOptions options, string? optionalPart, Action<Informer<T>> keep)
            where T : class, IKubeObject
        {
            try
            {
                // List once before starting the informer, which would retry forever without reporting an error such as an RBAC denial.
                var one = new ListOptions
                {
                    Limit = 1,
                    LabelSelector = options.LabelSelector,
                    FieldSelector = options.FieldSelector,
                };
                await api.ListAsync(type, options.Namespace, one, cancellationToken);
            }
            catch (KubernetesApiException e) when (optionalPart is not null && (e.IsNotFound || e.Status == HttpStatusCode.Forbidden))
            {
                lock (_running)
                    _hidden.Add($"{optionalPart}, because {(e.IsNotFound ? "the cluster has no" : "you can't list")} {type.Plural}");
                return;
            }

            var cache = new Informer<T>(api, type, options, time, NullLogger.Instance);
            cache.Subscribe(_ => changed());
            lock (_running)
            {
                _running.Add(cache.RunAsync(_end.Token));
                _failing.Add(() => cache.IsFailing);
            }

            await cache.WaitForSyncAsync(cancellationToken);
            keep(cache);
        }
    }

    public ClusterOverview Picture(ControlPlane stored)
    {
        var (cluster, nodes, now) = (EffectiveSpec.Of(stored), _nodes!.List(), time.GetUtcNow());
        List<ControlPlaneNode> members = [.. nodes.Where(node => node.Spec.Role == NodeRoles.ControlPlane)];
        var silence = Silence(cluster, members);
        var status = StatusReportBuilder.OfCluster(cluster, nodes, now, silence);
        var rollout = RolloutReportBuilder.Of(cluster, members, now);
        var secrets = _secrets?.List() ?? [];
        if (string.Join(' ', secrets.Select(secret => secret.Metadata.Uid)) is var versions && versions != _revisions.Versions)
            _revisions = (versions, OverviewSections.Revisions(secrets));
        return new ClusterOverview
        {
            Status = status,
            Rollout = silence is null ? rollout : rollout with { Phase = RolloutPhase.Stalled, Reason = silence },
            History = OperationHistory.Read(_history?.Get(WellKnownNames.SystemNamespace, OperationHistory.Name)) ?? [],
            Revisions = _revisions.Views,
            Pools = OverviewSections.Pools(nodes, _pools?.List() ?? [], _kubeNodes is { } known ? name => known.Get(null, name) : null),
            VirtualAddress = cluster.Spec.VirtualIP?.Address,
            QuotaBytes = cluster.Spec.Etcd.QuotaBackendBytes,
            DatabaseBytes = members
                .Where(node => node.Status?.Etcd?.DbSize is not null)
                .ToDictionary(node => node.Metadata.Name!, node => node.Status!.Etcd!.DbSize!.Value, StringComparer.Ordinal),
            Certificates = OverviewSections.Certificates(nodes),
            Backups = OverviewSections.Backups(cluster, _backups?.List() ?? []),
            Hidden = [.. _hidden, .. LegacyOperatorCheck.Manages(cluster) ? [OfLegacyOperator] : Array.Empty<string>()],
            AddressHolder = status.AddressHolder(),
        };
    }

    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        await Task.WhenAll(_running)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        _end.Dispose();
    }

    /// <summary>
    /// Returns why the ControlPlane's status is stale; null if it is current. After this watch has seen the operator renew the status, the
    /// age is measured with a local timer, so clock skew between the machines no longer matters.
    /// </summary>
    private string? Silence(ControlPlane cluster, List<ControlPlaneNode> members)
    {
        if (cluster.Status?.RenewedAt is not { } at || LegacyOperatorCheck.Manages(cluster))
            return null;
        if (at != _renewal.At)
            _renewal = (at, _renewal.At is null ? null : time.GetTimestamp());

        var age = _renewal.SeenAt is { } seen ? time.GetElapsedTime(seen) : (time.GetUtcNow() - at).Duration();
        return age < StatusHeartbeatPolicy.Limit
            ? null
            : $"no operator has renewed the status since {ReadableTime.Seconds(at)}: {OperatorDownStatusBuilder.Why(members)}";
    }
}
