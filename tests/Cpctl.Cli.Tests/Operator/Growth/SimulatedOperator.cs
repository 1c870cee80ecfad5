using System.Diagnostics.Metrics;
using System.Text.Json;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cli.Operator;
using Cpctl.Cli.Services;
using Cpctl.Cluster.Status;
using Cpctl.KubeClient.Http;
using Cpctl.KubeClient.Runtime;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Tests;
using Cpctl.NodeLocal.Tests.Host;
using Cpctl.Pki.Signers;
using Cpctl.StaticPods.Caches;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Cli.Tests.Operator.Growth;

/// <summary>
/// A leading operator in a generated cluster: the real client, caches and controllers, on the caller's thread and by a clock of their own.
/// </summary>
internal sealed class SimulatedOperator : IDisposable
{
    /// <summary>The controllers that the simulation omits, because they connect to the control-plane nodes directly.</summary>
    private static readonly string[] LeftOut = ["etcd-maintenance", "etcd-membership", "service-endpoints"];

    private readonly TemporaryNode _node = new();
    private readonly OneThread _thread = new();
    private readonly FakeTimeProvider _time = new(new DateTimeOffset(2030, 1, 1, 0, 0, 0, TimeSpan.Zero));
    private readonly MeterListener _listener = new();
    private readonly List<IDisposable> _owned = [];
    private readonly List<Task> _running = [];
    private readonly KubernetesClient _client;
    private readonly DeclaredClient _declared;
    private readonly AsyncLocal<ControllerAccessDeclaration?> _caller = new();
    private readonly NodeIdentity _identity;
    private CancellationTokenSource _stop = new();
    private Dictionary<string, int> _reconciles = [];
    private ClusterCaches? _caches;
    private Cost _cost;

    public SimulatedOperator(int workers)
    {
        var signers = SignerSet.Create(new PkiSettings { Endpoint = GeneratedCluster.Endpoint }, _time);
        signers.Save(_node.Paths);
        _identity = new NodeIdentity("cp1", "198.18.0.1", NodeRole.ControlPlane, signers.ClusterId, GeneratedCluster.Endpoint);
        Api = new GeneratedApi(_time);
        _client = Api.Connect();
        _declared = new DeclaredClient(_client, () => _caller.Value);
        Cluster = new GeneratedCluster(Api, workers, _time);
        CountReconciles();

        // Revisions are signed, so an operator has to make the first.
        Cluster.Install();
        Run(controller => controller.Name is "revisions" or "own-objects");
        Stop();
        Cluster.Populate();
    }

    public GeneratedApi Api { get; }

    public GeneratedCluster Cluster { get; }

    /// <summary>All controllers of the operator, including those that the simulation does not run.</summary>
    public IReadOnlyList<IController> Controllers { get; private set; } = [];

    /// <summary>Reconciles that threw, since the simulation began.</summary>
    public List<string> Failures { get; } = [];

    /// <summary>Size of the cached Nodes and ControlPlaneNodes as JSON.</summary>
    public long CachedBytes => Size(_caches!.Nodes, ResourceTypes.ControlPlaneNodes) + Size(_caches.KubeNodes, ResourceTypes.Nodes);

    /// <summary>
    /// Starts the operator, runs it until its caches are filled and every controller has reconciled, and returns the cost.
    /// </summary>
    public Period Start() => Measure(() => Spend(() => Run(controller => !LeftOut.Contains(controller.Name))));

    /// <param name="more">Returns what others write in each tick, beside the cluster's nodes.</param>
    public Period Pass(TimeSpan span, Func<IEnumerable<GeneratedObject>>? more = null) =>
        Measure(() =>
        {
            for (var passed = TimeSpan.Zero; passed < span; passed += GeneratedCluster.Tick)
            {
                Api.Compact();
                Spend(() => _time.Advance(GeneratedCluster.Tick));
                foreach (var write in Cluster.NextWrites().Concat(more?.Invoke() ?? []))
                {
                    Api.Put(write);
                    Spend(null);
                }
            }

            Assert.DoesNotContain(_running, task => task.IsCompleted);
        });

    public void Dispose()
    {
        Stop();
        _stop.Dispose();
        _listener.Dispose();
        _client.Dispose();
        _thread.Dispose();
        _node.Dispose();
    }

    private static long Size<T>(Informer<T> cache, ResourceType<T> type)
        where T : class, IKubeObject => cache.List().Sum(one => (long)JsonSerializer.SerializeToUtf8Bytes(one, type.Json).Length);

    private void Run(Func<IController, bool> runs)
    {
        var loggers = NullLoggerFactory.Instance;
        var services = new CliServices(TestConsole.Silent, _time, new FakeHost(), _node.Paths);
        var state = new OperatorProblemTracker(_identity.Name, _time);
        var metrics = new OperatorMetrics(() => true, _time);
        var composition = new OperatorControllerFactory(
            _declared,
            (_, work) => work(_client),
            metrics,
            state,
            services,
            _identity,
            loggers
        );
        var composed = composition.Compose();
        _owned.AddRange([composition, metrics]);
        _caches = composed.Caches;
        Controllers =
        [
            .. composed.Always,
            .. composed.WhileLeading,
            composition.ComposeOwnObjects(() => state.Now(leads: true, leaseProblem: null)),
        ];

        // Caches first: who waits for one is woken through the thread pool.
        _running.AddRange(_caches.All.Select(cache => cache.RunAsync(_stop.Token)));
        _thread.RunWhatIsReady();
        _running.AddRange(Controllers.Where(runs).Select(RunAsDeclaredAsync));
        _thread.RunWhatIsReady();
    }

    private async Task RunAsDeclaredAsync(IController controller)
    {
        _caller.Value = Declarations.Of(controller);
        await controller.RunAsync(_stop.Token);
    }

    private void Stop()
    {
        _stop.Cancel();
        _thread.Finish(_running);
        _running.Clear();
        _owned.ForEach(owned => owned.Dispose());
        _owned.Clear();
        _stop.Dispose();
        _stop = new CancellationTokenSource();
    }

    private Period Measure(Action pass)
    {
        (Api.Traffic, _reconciles, _cost) = (new ApiTraffic(), [], default);
        pass();
        Assert.True(_declared.Undeclared.IsEmpty, string.Join('\n', _declared.Undeclared));
        return new Period(Api.Traffic, _reconciles, _cost);
    }

    /// <summary>Triggers an event, runs the operator until it is idle, and adds the cost without that of the fake API.</summary>
    private void Spend(Action? cause)
    {
        if (cause is null && _thread.IsIdle)
            return;

        var before = Cost.SoFar - Api.Cost;
        cause?.Invoke();
        _thread.RunWhatIsReady();
        _cost += Cost.SoFar - Api.Cost - before;
    }

    /// <summary>Counts reconciles and retries on this thread only, because other tests use the same meter.</summary>
    private void CountReconciles()
    {
        var thread = Environment.CurrentManagedThreadId;
        _listener.InstrumentPublished = (instrument, listener) =>
        {
            if (instrument.Name is "cpctl_reconcile_duration_seconds" or "cpctl_workqueue_retries_total")
                listener.EnableMeasurementEvents(instrument);
        };
        _listener.SetMeasurementEventCallback<double>(
            (instrument, _, tags, _) =>
            {
                if (Environment.CurrentManagedThreadId != thread)
                    return;

                var controller = $"{tags[0].Value}";
                if (instrument is Histogram<double>)
                    _reconciles[controller] = _reconciles.GetValueOrDefault(controller) + 1;
                else
                    Failures.Add(controller);
            }
        );
        _listener.Start();
    }
}

/// <summary>What an operator did in some time.</summary>
/// <param name="Traffic">With the API.</param>
/// <param name="Reconciles">By controller.</param>
/// <param name="Cost">Its own, without that of the API and the nodes.</param>
internal sealed record Period(ApiTraffic Traffic, IReadOnlyDictionary<string, int> Reconciles, Cost Cost);
