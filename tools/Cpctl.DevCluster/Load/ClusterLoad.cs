using Cpctl.Api.Contract.Configuration;
using Cpctl.DevCluster.Nodes;
using Cpctl.Etcd.Client;

namespace Cpctl.DevCluster.Load;

/// <summary>
/// Runs clients against a cluster during an operation: some write to etcd, and others use every route to the API. <see cref="StopAsync"/>
/// stops them and reports what they observed.
/// </summary>
public sealed class ClusterLoad : IAsyncDisposable
{
    /// <summary>How often the clients reload the cluster's CA bundle. A pod's copy is refreshed every minute.</summary>
    private static readonly TimeSpan TrustReloadInterval = TimeSpan.FromSeconds(30);

    /// <summary>
    /// How long the verification waits for watch events. A watch that began to connect while its node dropped packets may wait 64 s for the
    /// kernel's next attempt.
    /// </summary>
    private static readonly TimeSpan EventsArriveWithin = TimeSpan.FromSeconds(75);

    private readonly CancellationTokenSource _stopRequests = new();
    private readonly CancellationTokenSource _stopWatches = new();
    private readonly List<IDisposable> _owned = [];
    private readonly List<Task> _requests = [];
    private readonly List<Task> _watching = [];
    private readonly List<ApiProber> _probers = [];
    private readonly List<WatchFollower> _watches = [];
    private readonly List<EtcdWriter> _writers = [];
    private readonly List<HistoryClient> _historyClients = [];
    private readonly WriteLedger _keys = new();
    private readonly WriteLedger _objects = new();
    private readonly IReadOnlyList<Node> _nodes;
    private readonly string _prefix;
    private readonly LoadOptions _options;
    private readonly LoadAccess _access;
    private ulong _firstTerm;
    private ulong _lastTerm;

    private ClusterLoad(IReadOnlyList<Node> nodes, LoadOptions options, LoadAccess access)
    {
        (_nodes, _options, _access) = (nodes, options, access);
        Clock = new LoadClock(TimeProvider.System);
        _prefix = $"/cpctl-load/{Guid.NewGuid():N}/";
    }

    public LoadClock Clock { get; }

    /// <summary>Starts clients on all nodes, and through the load balancer where there is one.</summary>
    public static async Task<ClusterLoad> StartAsync(
        IReadOnlyList<Node> nodes,
        string? loadBalancer,
        LoadOptions options,
        CancellationToken cancellationToken
    )
    {
        var load = new ClusterLoad(nodes, options, await LoadAccess.PrepareAsync(nodes[0], cancellationToken));
        load._lastTerm = load._firstTerm = await TermAsync(load.Members(load._access), cancellationToken);
        load.StartWriters();
        load.StartHistoryClients();
        await load.StartProbersAsync(loadBalancer);
        return load;
    }

    /// <summary>What clients have seen between two moments; nothing is verified yet.</summary>
    public LoadReport Seen(TimeSpan from, TimeSpan to, IReadOnlyList<string>? findings = null) =>
        new(
            [.. _probers.Select(prober => prober.Log.Between(from, to))],
            [.. _watches.Select(watch => watch.Between(_objects, from, to))],
            RouteSummary.Of("etcd", _writers.SelectMany(writer => writer.Log.Attempts()), from, to),
            _writers.Select(writer => writer.Log.Between(from, to).WriteGap?.Length ?? to - from).DefaultIfEmpty().Max(),
            _keys.Count + _objects.Count,
            (int)(_lastTerm - _firstTerm),
            findings ?? []
        );

    /// <summary>Gives the API clients a new token, as the kubelet does for a pod. Call it when rotating the service account key.</summary>
    public async Task RenewTokenAsync(CancellationToken cancellationToken) =>
        _access.User.Token.Value = await LoadAccess.TokenAsync(_nodes[0], cancellationToken);

    /// <summary>
    /// Ends the clients, and verifies that everything acknowledged is there, was announced to watchers, and is the same on all members,
    /// and that the history of the shared keys is linearizable.
    /// </summary>
    /// <param name="from">The start of the interval that the report covers.</param>
    public async Task<LoadReport> StopAsync(TimeSpan from, CancellationToken cancellationToken)
    {
        var to = Clock.Now;
        await _stopRequests.CancelAsync();
        await Task.WhenAll(_requests);
        await WaitForEventsAsync(cancellationToken);
        await _stopWatches.CancelAsync();
        await Task.WhenAll(_watching);

        // Get new credentials: if a CA was rotated under load, the original ones are no longer accepted.
        using var access = await LoadAccess.PrepareAsync(_nodes[0], cancellationToken);
        var members = Members(access);
        _lastTerm = await TermAsync(members, cancellationToken);
        var present = await LoadVerification.ObjectsAsync(_nodes[0], cancellationToken);
        var keys = await LoadVerification.KeysAsync(_nodes[0], _prefix, cancellationToken);
        KeyOperation[] history = [.. _historyClients.SelectMany(client => client.History)];
        string?[] findings =
        [
            LoadVerification.Missing("writes to etcd", _keys, keys),
            LoadVerification.Missing("writes to the API", _objects, present),
            .. _watches.Select(watch => LoadVerification.Missing($"objects as seen by {watch.Log.Name}", _objects, watch.Seen())),
            LoadVerification.NotLinearizable(history),
            await LoadVerification.DifferenceAsync(members, cancellationToken),
        ];
        await LoadVerification.CleanAsync(_nodes[0], _prefix, keys, present, cancellationToken);
        return Seen(from, to, [.. findings.OfType<string>()]) with
        {
            Lost = _keys.LostFrom(keys).Count + _objects.LostFrom(present).Count,
            OperationsChecked = history.Length,
        };
    }

    public async ValueTask DisposeAsync()
    {
        await _stopRequests.CancelAsync();
        await _stopWatches.CancelAsync();
        await Task.WhenAll([.. _requests, .. _watching]).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _owned.ForEach(one => one.Dispose());
        _access.Dispose();
        _stopRequests.Dispose();
        _stopWatches.Dispose();
    }

    private void StartWriters()
    {
        if (_options.EtcdWritesPerSecond == 0)
            return;
        PutKey[] puts =
        [
            .. Members(_access)
                .Select<EtcdMemberClient, PutKey>(member =>
                    (key, value, cancellationToken) => member.PutAsync(key, value, cancellationToken)
                ),
        ];
        for (var number = 0; number < _options.EtcdWriters; number++)
            _writers.Add(new EtcdWriter($"{_prefix}{number}", puts, number, _keys, Clock));
        _requests.AddRange(
            _writers.Select(writer =>
                Task.Run(() => writer.RunAsync((double)_options.EtcdWritesPerSecond / _options.EtcdWriters, _stopRequests.Token))
            )
        );
    }

    private void StartHistoryClients()
    {
        if (_options.SharedKeyTurnsPerSecond == 0)
            return;
        var members = Members(_access);
        _historyClients.AddRange(
            members.Concat(members).Select((member, number) => new HistoryClient(number, $"{_prefix}shared/", member, Clock))
        );

        // The clients start together and have one pace, so that their requests overlap even at a low rate.
        _requests.AddRange(
            _historyClients.Select(client => Task.Run(() => client.RunAsync(_options.SharedKeyTurnsPerSecond, _stopRequests.Token)))
        );
    }

    private IReadOnlyList<EtcdMemberClient> Members(LoadAccess access) =>
        [
            .. _nodes.Select(node =>
                Own(
                    new EtcdMemberClient(
                        new Uri($"https://{node.Address}:{ComponentPorts.EtcdClients}"),
                        access.Etcd,
                        new EtcdTimeouts { Change = _options.RequestTimeout }
                    )
                )
            ),
        ];

    private static async Task<ulong> TermAsync(IReadOnlyList<EtcdMemberClient> members, CancellationToken cancellationToken) =>
        (await members[0].StatusAsync(cancellationToken)).RaftTerm;

    private async Task StartProbersAsync(string? loadBalancer)
    {
        (string Name, string Host)[] fronts =
        [
            .. loadBalancer is null ? [] : new[] { ("load balancer", loadBalancer) },
            .. _nodes.Select(node => (node.Name, node.Address)),
        ];
        var front = new ApiRoute(fronts[0].Name, () => fronts[0].Host, KeepsConnection: false);
        var service = new ServiceAddresses(front, Own(_access.User.Connect(false, _options.RequestTimeout)), Clock);
        await service.ReadAsync();
        ApiRoute[] routes =
        [
            .. fronts.Select(way => new ApiRoute(way.Name, () => way.Host, KeepsConnection: false)),
            new ApiRoute("service", service.Pick, KeepsConnection: false),
            .. fronts.Select(way => new ApiRoute($"{way.Name} kept", () => way.Host, KeepsConnection: true)),
        ];
        _probers.AddRange(
            routes.Select(route => new ApiProber(
                route,
                Own(_access.User.Connect(route.KeepsConnection, _options.RequestTimeout)),
                _objects,
                Clock
            )
            {
                CustomResourcePath = _options.CustomResourcePath,
            })
        );
        _watches.AddRange(
            fronts.Select(way => new WatchFollower(
                new ApiRoute($"{way.Name} watch", () => way.Host, KeepsConnection: true),
                Own(_access.User.Connect(true, _options.RequestTimeout)),
                Clock
            ))
        );
        _watching.AddRange(_watches.Select(watch => Task.Run(() => watch.RunAsync(_stopWatches.Token))));
        _requests.Add(Task.Run(() => FollowAuthoritiesAsync(_stopRequests.Token)));
        _requests.Add(Task.Run(() => service.RunAsync(_stopRequests.Token)));
        _requests.AddRange(_probers.Select(prober => Task.Run(() => prober.RunAsync(_options.ApiRequestsPerSecond, _stopRequests.Token))));
    }

    private async Task FollowAuthoritiesAsync(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(TrustReloadInterval);
        try
        {
            while (await timer.WaitForNextTickAsync(cancellationToken))
            {
                // Keep the current trust if the node is off, or if its agent has not written the file yet.
                if (
                    await _nodes[0].ExecAsync(["cat", LoadAccess.AuthoritiesFile], cancellationToken: cancellationToken) is
                    { ExitCode: 0 } read
                )
                {
                    _access.User.Trust.Replace(read.Output);
                }
            }
        }
        catch (OperationCanceledException)
        {
            // The load has stopped.
        }
    }

    private async Task WaitForEventsAsync(CancellationToken cancellationToken)
    {
        var until = Clock.Now + EventsArriveWithin;
        while (Clock.Now < until && _watches.Any(watch => _objects.LostFrom(watch.Seen()).Count > 0))
            await Task.Delay(TimeSpan.FromMilliseconds(50), Clock.Time, cancellationToken);
    }

    private T Own<T>(T disposable)
        where T : IDisposable
    {
        _owned.Add(disposable);
        return disposable;
    }
}
