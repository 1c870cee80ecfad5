using Cpctl.Adoption.Access;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Bootstrap.Kubeadm;
using Cpctl.Etcd.Membership;
using Cpctl.KubeClient.Resilience;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Host;
using Cpctl.NodeLocal.Kubelets;
using Cpctl.NodeLocal.Phases;
using Cpctl.Recovery.Repair;

namespace Cpctl.Adoption.Nodes;

/// <summary>Gives a running adoption or ejection task access to its node, and passes the task's progress on to the user.</summary>
internal sealed class NodeTaskContext : IPhaseProgress, IDisposable
{
    private readonly Action<string> _report;
    private string? _said;

    /// <param name="report">Receives each new line of progress.</param>
    public NodeTaskContext(NodeTask task, NodeServices services, Action<string> report)
    {
        var socket = RuntimeSocketSelector.Remembered(services.Paths) ?? KubeadmNode.Read(services.Paths, services.Host).RuntimeSocket;
        (Task, Services, _report) = (task, new(services.Time, services.Host, services.Paths.WithRuntime(socket)), report);
        Cri = new CriClient(Paths.RuntimeSocket, Time);
    }

    public NodeTask Task { get; private set; }

    public NodeServices Services { get; }

    public CriClient Cri { get; }

    public NodePaths Paths => Services.Paths;

    public TimeProvider Time => Services.Time;

    public NodeTaskTarget Node => Task.Node;

    public KubeletServiceControl Kubelet => new(Services.Host, Paths);

    /// <summary>Stores the task's state, so that the task can resume after a reboot.</summary>
    public void Save(NodeTask task) => NodeTaskFiles.Write(Paths, Task = task);

    /// <summary>Waits for spec.rollout.verifyTimeout at most. The error quotes the logs of the kubelet and of the named pods.</summary>
    /// <param name="missing">Returns what is still missing; null when the wait is over.</param>
    public Task WaitAsync(
        string what,
        IReadOnlyList<string> pods,
        Func<CancellationToken, Task<string?>> missing,
        CancellationToken cancellationToken
    ) =>
        new KubeletConditionWaiter(Services, Cri, new Polling(Time, TimeSpan.FromMilliseconds(250)), pods).UntilAsync(
            what,
            GoDuration.Parse(Task.Spec.Rollout.VerifyTimeout),
            missing,
            Report,
            "",
            cancellationToken
        );

    /// <summary>Stops static pods whose manifests are gone.</summary>
    public Task StopAsync(IReadOnlyCollection<string> pods, TimeSpan grace, CancellationToken cancellationToken) =>
        new StaticPodStopper(Cri, Node.Name, new Polling(Time)).UntilGoneAsync(pods, grace, _ => { }, cancellationToken);

    /// <summary>Runs work that may stop the node's etcd member, while holding the cluster-wide lock for disrupting a node.</summary>
    /// <exception cref="CpctlException">Exit code 3: etcd can't spare the member.</exception>
    public async Task GrantedAsync(ClusterAdminAccess cluster, Func<Task> work, CancellationToken cancellationToken)
    {
        // Give the disruption lock a separate etcd client pool: the lock is renewed while the work runs, and a pool can't be shared while
        // its client certificate changes. A return to etcd's service deletes cpctl's certificate before the lock is released.
        var tree = new KubeadmFileTree(Paths);
        var hadService = Task.Action != NodeTaskKind.Eject && tree is { Exists: true, HasEtcdPod: false };
        using var pool = ClusterAdminAccess.EtcdPool(Paths, hadService ? tree.Paths : null);
        var operation = Task.Action == NodeTaskKind.Eject ? DisruptionKinds.Ejection : DisruptionKinds.Adoption;
        await new DisruptionLockRunner(new EtcdGateStore(pool), cluster.EtcdEndpoints, Time, ReportAsync)
        {
            Facts = DisruptionApiInputs.None with { AllowOutage = Task.Spec.Rollout.AllowOutage },
            IsUnderWay = Task.IsBegun,
        }.RunAsync(new DisruptionRequest(Node.Name, operation, Node.Name), work, cancellationToken);
    }

    /// <summary>Pulls the images that the node lacks.</summary>
    /// <returns>One sentence for each that can't be pulled.</returns>
    public async Task<IEnumerable<string>> PullAsync(IEnumerable<string> images, CancellationToken cancellationToken) =>
        from failure in await new ImagePrePuller(Services.Host, Cri, Paths).PullAsync(pause: null, images, this, cancellationToken)
        select $"{failure.Key} can't be pulled: {failure.Value}";

    public void Report(string message)
    {
        if (message != _said)
            _report(_said = message);
    }

    public void Warn(string message) => Report(message);

    public void Begin(string phase) { }

    public void End(string phase) { }

    public void Fail(string phase) { }

    public void Dispose() => Cri.Dispose();

    private Task ReportAsync(string message)
    {
        Report(message);
        return System.Threading.Tasks.Task.CompletedTask;
    }
}
