using System.Diagnostics.Metrics;
using Cpctl.Agent.Certificates;
using Cpctl.Agent.ClusterApi;
using Cpctl.Agent.Etcd;
using Cpctl.Agent.Execution;
using Cpctl.Agent.Grants;
using Cpctl.Agent.LocalApi;
using Cpctl.Agent.MainLoop;
using Cpctl.Agent.Observing;
using Cpctl.Agent.Planning;
using Cpctl.Agent.Registries;
using Cpctl.Agent.Repair;
using Cpctl.Agent.Reporting;
using Cpctl.Agent.Shutdown;
using Cpctl.Agent.State;
using Cpctl.Agent.Undoing;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Status;
using Cpctl.Etcd.Membership;
using Cpctl.KubeClient.Runtime;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Registries;
using Cpctl.NodeLocal.Tests;
using Cpctl.Pki.Sealing;
using Cpctl.Pki.Signers;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Reservations;
using Cpctl.TestSupport;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Agent.Tests.Simulated;

/// <summary>A simulated node with the real agent on it: real files, real plan, real executor, real loop.</summary>
internal sealed class Simulation : IDisposable
{
    private readonly string _root = TemporaryFolder.CreateInMemory().FullName;
    private readonly CrashingTime _time = new();
    private readonly Meter _meter = new("Cpctl.Simulation");
    private PhaseJournal? _journal;
    private AgentStateStore? _memory;
    private AgentLoop? _loop;
    private string _self;

    public Simulation()
    {
        Paths = new NodePaths(_root);
        Node = new SimulatedNode(Paths);
        _self = "cpctl-agent-r1";
        Directory.CreateDirectory(Paths.ManifestsDirectory);
    }

    public NodePaths Paths { get; }

    public SimulatedNode Node { get; }

    public SimulatedApi Api { get; } = new();

    public FakeGateStore Gate { get; } = new() { View = Cpctl.TestSupport.Rollout.Members(true, true, true) };

    public SimulatedPreparation Preparation { get; } = new();

    public SimulatedNetwork Network { get; } = new();

    /// <summary>The free resources on the node, as the API reports them.</summary>
    public Func<NodeCapacity?> Room { get; set; } = () => null;

    /// <summary>Whether the node has a real identity, keys and certificates, and its agent repairs its files.</summary>
    public bool HasRealFiles { get; init; }

    /// <summary>Why the node's KMS plugins can't be used.</summary>
    public string? KmsProblem { get; set; }

    /// <summary>Where the agent's Events go, once <see cref="Events"/> runs.</summary>
    public FakeKubernetes Kubernetes { get; } = new();

    /// <summary>
    /// The agent's Event queue. It has its own clock, so that simulated crashes hit the agent's steps and not its reporting.
    /// </summary>
    public EventQueue Events =>
        field ??= new EventQueue(
            new EventRecorder(Kubernetes, "cpctl-agent", "cp1", TimeProvider.System, NullLogger.Instance),
            TimeProvider.System
        );

    public FakeTimeProvider Time => _time;

    public AgentState State => AgentState.Load(Paths);

    /// <summary>The memory of the running agent.</summary>
    public AgentStateStore Memory => _memory!;

    public NodeReport? Report { get; private set; }

    /// <summary>Steps done so far, in order, by the journal.</summary>
    public IReadOnlyList<string> Steps =>
        [.. PhaseJournal.Read(Paths.AgentJournal).Where(entry => entry.State == PhaseJournalState.Done).Select(entry => entry.Step!)];

    public static Revision First { get; } = Revision.After(null, RevisionRenderer.Render(TestSpecs.Spec(), TestSpecs.Facts));

    /// <summary>A revision after <paramref name="previous"/> in which everything <paramref name="change"/> touches differs.</summary>
    public static Revision Next(Revision previous, Func<ControlPlaneSpec, ControlPlaneSpec> change, string? image = null) =>
        Revision.After(
            previous,
            RevisionRenderer.Render(change(TestSpecs.Spec()), TestSpecs.Facts with { CpctlImage = image ?? TestSpecs.Facts.CpctlImage })
        );

    /// <summary>The node as bootstrap leaves it to its agent.</summary>
    public Simulation AfterBootstrap()
    {
        var files = NodePlaceholders.Fill(First, TestSpecs.Node, 6444);
        Put(files, "cpctl-agent-r1");
        Put(files, "cpctl-operator");
        Put(files, "kube-apiserver-r1");
        PutKubelet(files);
        Node.Failover.LeadToTheTemporaryEtcd();
        TemporaryNode.Write(Paths.Manifest(ManifestFile.BootstrapEtcd), "apiVersion: v1\nkind: Pod\n");
        TemporaryNode.Write(Paths.BootstrapEtcdEndpointFile, "https://10.0.0.1:12379\n");
        TemporaryNode.Write(Path.Combine(Paths.BootstrapEtcdDataDirectory, "member"), "data");
        Node.Etcd.BootstrapMember = true;
        for (var i = 0; i < 10; i++)
            Node.Tick();

        Node.Slots.Set(6444);
        Offer(First);
        return this;
    }

    /// <summary>The node as join leaves it to its agent.</summary>
    public Simulation AfterJoin()
    {
        var files = NodePlaceholders.Fill(First, TestSpecs.Node, 6444);
        Put(files, "cpctl-agent-r1");
        PutKubelet(files);
        Offer(First);
        return this;
    }

    /// <summary>A node that has committed revision 1.</summary>
    public async Task<Simulation> AfterFirstRevisionAsync()
    {
        AfterBootstrap();
        await ConvergeAsync();
        Node.Etcd.BootstrapMember = false;
        await ConvergeAsync();
        return this;
    }

    public void Offer(Revision revision, int? retry = null)
    {
        Api.Revisions[revision.Number] = revision;
        Api.Target(revision.Number, retry);
    }

    /// <summary>Makes the node return to its previous revision. Returns null on success, or else the reason.</summary>
    public string? Undo(bool dryRun = false)
    {
        _loop ??= Start();
        return new RevisionReverter(_memory!, new StagedRevisionStore(Paths, TestSpecs.Node)).Undo("nobody leads", dryRun);
    }

    /// <summary>Kills the agent; the next turn starts a new one.</summary>
    public void Kill()
    {
        _journal?.Dispose();
        _loop = null;
        Node.Failover.LoseAgent();
    }

    /// <summary>From now on until it is killed, the agent can write nothing into its journal.</summary>
    public void BreakJournal() => _journal?.Dispose();

    public void Reboot()
    {
        Kill();
        Node.Reboot();
        PutKubeletBack();
    }

    /// <summary>
    /// The agent has ended and nobody starts it again; the host's guard waits until the trial of the kubelet's files is overdue.
    /// </summary>
    public void LoseAgentUntilTheTrialIsOver()
    {
        Kill();
        if (!File.Exists(Paths.KubeletTrialFile))
            return;
        _time.Advance(TimeSpan.FromMinutes(10));
        File.Move(Paths.KubeletTrialFile, Paths.KubeletPutBackFile);
        PutKubeletBack();
    }

    /// <summary>Restores the kubelet's previous files, as the host's guard script does before the kubelet starts.</summary>
    private void PutKubeletBack()
    {
        if (File.Exists(Paths.KubeletTrialFile) || !Directory.Exists(Paths.KubeletProvedDirectory))
            return;
        foreach (var file in Directory.GetFiles(Paths.KubeletProvedDirectory))
            File.Copy(file, Path.Combine(Paths.KubeletDirectory, Path.GetFileName(file)), overwrite: true);
    }

    /// <summary>Kills the agent in the middle of a step: when it reads the clock for the n-th time from now.</summary>
    public void KillAfter(int readings) => _time.CrashAfter(readings);

    /// <summary>Runs turns until the agent has nothing to do, and a few more. It fails if that takes too long.</summary>
    public async Task ConvergeAsync(int limit = 3000)
    {
        var quiet = 0;
        for (var i = 0; i < limit; i++)
        {
            quiet = await TurnAsync() == StepOutcome.Idle ? quiet + 1 : 0;
            if (quiet > 20)
                return;
        }

        Assert.Fail($"not settled after {limit} turns; waiting: {Report?.Waiting}; last steps: {string.Join(" | ", Steps.TakeLast(12))}");
    }

    /// <summary>Runs turns until <paramref name="condition"/> holds. It fails if that takes too long.</summary>
    public async Task UntilAsync(Func<bool> condition, int limit = 3000)
    {
        for (var i = 0; i < limit; i++)
        {
            await TurnAsync();
            if (condition())
                return;
        }

        Assert.Fail($"not so after {limit} turns; waiting: {Report?.Waiting}; last steps: {string.Join(" | ", Steps.TakeLast(12))}");
    }

    /// <summary>Offers a revision and runs turns until the agent has nothing to do, whether it has committed or fallen back.</summary>
    public Task RollOutAsync(Revision revision, int? retry = null)
    {
        Offer(revision, retry);
        return ConvergeAsync();
    }

    public async Task UntilFallenBackAsync(long from)
    {
        await UntilAsync(() => State.Failed == from);
        await ConvergeAsync();
    }

    public async Task TurnsAsync(int count)
    {
        for (var turn = 0; turn < count; turn++)
            await TurnAsync();
    }

    /// <summary>One turn of the agent and one tick of the world.</summary>
    public async Task<StepOutcome> TurnAsync()
    {
        var loop = _loop ??= Start();
        _time.IsArmed = true;
        var (outcome, _) = await loop.TurnAsync(CancellationToken.None);
        _time.IsArmed = false;
        if (_time.HasCrashed)
        {
            _time.CrashAfter(int.MaxValue);
            Kill();
            outcome = StepOutcome.Waiting;
        }

        Report = LastView!.Report;
        Node.Tick();
        _time.Advance(TimeSpan.FromSeconds(1));
        if (outcome == StepOutcome.HandedOver)
        {
            Kill();
            _self = new StandbyAgentMarker(Paths).Read()!;
        }

        StandBy();
        return outcome;
    }

    public void Dispose()
    {
        Kill();
        _meter.Dispose();
        Directory.Delete(_root, recursive: true);
    }

    public FailureTracker Failures { get; private set; } = null!;

    private AgentStatusView? LastView { get; set; }

    /// <summary>Writes the standby marker for a second agent pod, once that pod runs.</summary>
    private void StandBy()
    {
        var other = Node.Pods.LastOrDefault(pod =>
            pod.Component == ComponentNames.Agent && pod.IsRunning && pod.Name != _self && Node.IsHealthy(pod.Name)
        );
        if (other is not null)
            new StandbyAgentMarker(Paths).Write(other.Name);

        // The one that had the node was stopped: whoever stands by has it.
        if (!File.Exists(Paths.Manifest(_self)) && other is not null && Node.Running(_self) is null)
        {
            Kill();
            _self = other.Name;
        }
    }

    private AgentLoop Start()
    {
        var node = TestSpecs.Node;
        INodeCredentialsPreparer preparation = HasRealFiles ? StartWithRealFiles(node) : Preparation;
        _journal = new PhaseJournal(Paths.AgentJournal, _time, HasRealFiles ? 1 << 20 : null);
        _memory = new AgentStateStore(Paths);
        LastView = new AgentStatusView(_time);
        var store = new StagedRevisionStore(Paths, node);
        var parts = new NodeDependencies
        {
            Shutdown = new ShutdownRequest(() => false, new WakeupSignal(_time), _time),
            Paths = Paths,
            Manifests = new ManifestDirectory(Paths, _time),
            Cri = Node.Cri,
            Preparation = preparation,
            ControlPlane = new ControlPlaneDependencies(Node.Etcd, Node.Slots, Node.Failover),
            Gate = new NodeDisruptionGate(node.Name, Api, new GateClient(Gate, Gate.Time), () => []),
            Leftovers = new TemporaryEtcdCleaner(Paths, node, Node.Cri, _time),
            KmsPlugins = new KmsPluginObserver(
                (endpoint, _, _, _) => Task.FromResult(new KmsPluginStatus { Endpoint = endpoint, Problem = KmsProblem }),
                _time
            ),
            KubeletRollbackGuard = new KubeletRollbackGuard(Paths, () => _time.GetUtcNow() - DateTimeOffset.UnixEpoch),
            KubeletBinaries = new KubeletBinaryStore(Paths, Node.Cri, Node.Images, _time),
            Registries = new RegistryHostsWriter(new ContainerdRegistryConfig(Paths, _time), Node.Cri, _time, NullLogger.Instance),
            Checks = new RevisionPreflightChecks(Paths, _ => Task.FromResult(Room()), Network.Proof, Failures = new FailureTracker(_time)),
            Memory = _memory,
            Journal = _journal,
            Failures = Failures,
            Upkeep = HasRealFiles
                ? new NodeFileMaintenance(Paths, node, _memory, store, preparation, Failures, _time, NullLogger.Instance)
                : null,
        };
        var progress = new NodeEventRecorder(node, () => Api.Node, Events, new AgentStepMetrics(_meter, _time));
        return new AgentLoop(
            parts,
            new StagedRevisionProvider(store, Api, Node.Slots, parts.Manifests, _memory, NullLogger.Instance),
            new NodeObserver(parts, new PodObserver(Node.Cri, node.Name), new SimulatedHealth(Node), new StandbyAgentMarker(Paths), _self),
            new StepExecutor(parts, store, new ExitedContainerCleanup(Node.Cri, node.Name), new RevisionFailureDescriber(Node.Cri, Paths)),
            Api,
            new NodeStatusReporter(
                node,
                parts,
                new BackgroundStatusSender(Api, Failures, _time, NullLogger.Instance),
                LastView,
                progress,
                new AgentStatusSources(() => null, () => null, () => [], () => null, () => AgentCapabilities.All, "test"),
                _time,
                NullLogger.Instance
            ),
            new WakeupSignal(_time),
            _time,
            NullLogger.Instance
        );
    }

    private NodeCredentialsPreparer StartWithRealFiles(NodeIdentity node)
    {
        if (LastView is null)
        {
            node.Save(Paths);
            var files = NodePlaceholders.Fill(First, node, 6444);
            foreach (var file in files.Where(file => file is { IsManifest: false, Component: ComponentNames.ApiServer }))
                TemporaryNode.Write(Paths.At(file.Path), file.Text);
            SignerSet.Create(PkiSettings.From(TestSpecs.Spec(), node.Endpoint), _time).Save(Paths);
            SealingKey.LoadOrCreate(Paths).Dispose();
            SealingKey.LoadOrCreate(Paths.MachineSealingKeyFile).Dispose();
        }

        new NodeFileRepair(Paths, _time, _ => { }).Run(node);
        var signers = new SigningKeysFetcher(Kubernetes, Paths, node, () => null, new NodeFileArchiver(Paths, _time), NullLogger.Instance);
        var expired = new ExpiredClientCertRestarter(new PodObserver(Node.Cri, node.Name), Node.Cri, Paths, NullLogger.Instance);
        return new NodeCredentialsPreparer(Paths, node, signers, expired, _time, NullLogger.Instance);
    }

    private void Put(IReadOnlyList<RevisionFile> files, string podName) =>
        TemporaryNode.Write(
            Paths.Manifest(podName),
            files.Single(file => file.Path.EndsWith($"/{podName}.yaml", StringComparison.Ordinal)).Text
        );

    private void PutKubelet(IReadOnlyList<RevisionFile> files)
    {
        foreach (var file in files.Where(file => file.Component == ComponentNames.Kubelet))
            TemporaryNode.Write(Paths.At(file.Path), file.Text);
    }
}
