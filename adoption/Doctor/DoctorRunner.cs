using Cpctl.Api.Contract.Checks;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Kubeadm;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Http;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Host;

namespace Cpctl.Adoption.Doctor;

/// <summary>
/// Runs <c>cpctl doctor</c>: reads the node's files, etcd and the API in parallel, then applies the checks. Changes nothing.
/// </summary>
public sealed class DoctorRunner(NodeServices services, StaleStatusCheck staleness)
{
    /// <summary>How many other machines are examined at a time.</summary>
    private const int AtOnce = 10;

    /// <summary>The deadline for this node's observations. With start-up and output, they end within five seconds.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(4);

    /// <summary>One deadline for examining all other machines, so many nodes or a hung registry can't delay a monitoring job.</summary>
    private static readonly TimeSpan MachineLimit = TimeSpan.FromSeconds(20);

    /// <summary>Whether this machine is examined. An adoption has its own checks of the machines.</summary>
    public bool ExaminesMachine { get; init; }

    /// <summary>Returns the findings of <see cref="RunOnMachineAsync"/> on the named node; null to examine no other machine.</summary>
    public Func<KubernetesClient, string, CancellationToken, Task<IReadOnlyList<Finding>>>? ExamineOther { get; init; }

    /// <param name="ignored">The checks whose findings are downgraded to notices.</param>
    /// <exception cref="Cpctl.Api.Contract.CpctlException">Exit code 2: not run as root, or not on a control-plane node.</exception>
    public async Task<DoctorReport> RunAsync(IReadOnlyCollection<string> ignored, CancellationToken cancellationToken)
    {
        using var deadline = new ObservationDeadline(Limit, services.Time, cancellationToken);
        var (node, now) = (DoctorLocalNode.Read(services), services.Time.GetUtcNow());
        using var apiObserver = new DoctorApiObserver(node, deadline, services.Time, staleness);
        using var etcdObserver = new EtcdObserver(node, deadline);
        var api = apiObserver.ObserveAsync();
        var etcd = etcdObserver.ObserveAsync(api);
        var machine = ExaminesMachine ? MachineAsync(node.Name, node.Kubeadm, deadline) : Task.FromResult<IReadOnlyList<Finding>>([]);
        var facts = new DoctorObservations
        {
            Now = now,
            Node = node,
            Certificates = await deadline.ObserveAsync("the certificates", _ => Task.FromResult(node.InspectCertificates(now))),
            SecretProvider = await deadline.ObserveAsync("the encryption configuration", _ => Task.FromResult(node.ReadSecretProvider())),
            Api = await api,
            Etcd = await etcd,
        };
        var others = ExamineOther is null ? [] : facts.Api.Nodes.Value ?? [];
        string[] names = [.. others.Select(one => one.Metadata.Name!).Where(name => name != node.Name)];
        Finding[] machines = [.. await machine, .. await OtherMachinesAsync(apiObserver.Client, names, cancellationToken)];
        return DoctorCheckRunner.Of(facts with { Machines = machines }, ignored);
    }

    /// <summary>Examines only this machine, which may be a worker.</summary>
    /// <exception cref="Cpctl.Api.Contract.CpctlException">Exit code 2: not run as root, or not on a node.</exception>
    public async Task<DoctorReport> RunOnMachineAsync(IReadOnlyCollection<string> ignored, CancellationToken cancellationToken)
    {
        if (!services.Host.IsRoot)
            throw DoctorLocalNode.Refusal("not running as root");
        var own = NodeIdentity.TryLoad(services.Paths);
        var kubeadm = own is null ? KubeadmNode.Read(services.Paths, services.Host) : null;
        if (kubeadm is { Kubelet: null })
            throw DoctorLocalNode.Refusal("it has no kubelet");

        using var deadline = new ObservationDeadline(MachineLimit / 2, services.Time, cancellationToken);
        var name = own?.Name ?? kubeadm!.Name;
        return DoctorCheckRunner.Report(name, own is null, await MachineAsync(name, kubeadm, deadline), ignored);
    }

    private async Task<IReadOnlyList<Finding>> MachineAsync(string name, KubeadmNode? kubeadm, ObservationDeadline deadline) =>
        MachineRules.Of(name, await deadline.ObserveAsync(name, token => new MachineObserver(services, kubeadm).ObserveAsync(name, token)));

    private async Task<IEnumerable<Finding>> OtherMachinesAsync(KubernetesClient api, string[] names, CancellationToken cancellationToken)
    {
        // Await each node's check even after the deadline or Ctrl+C, so that the check can delete its pod.
        using var limit = new TimeoutToken(MachineLimit, services.Time, cancellationToken);
        using var unlimited = new ObservationDeadline(Timeout.InfiniteTimeSpan, services.Time, CancellationToken.None);
        var reports = new ObservationResult<IReadOnlyList<Finding>>[names.Length];
        await Parallel.ForAsync(
            0,
            names.Length,
            new ParallelOptions { MaxDegreeOfParallelism = AtOnce, CancellationToken = cancellationToken },
            async (index, _) =>
                reports[index] = await unlimited.ObserveAsync(names[index], _ => ExamineOther!(api, names[index], limit.Token))
        );
        cancellationToken.ThrowIfCancellationRequested();
        return MachineRules.OfOthers([.. names.Zip(reports)]);
    }
}

/// <summary>Says why the status of a ControlPlane is too old to rely on; null if it is current.</summary>
public delegate Task<string?> StaleStatusCheck(IKubernetesClient api, ControlPlane controlPlane, CancellationToken cancellationToken);
