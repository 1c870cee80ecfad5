using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.NodeLocal.Host;

namespace Cpctl.Adoption.Doctor;

/// <summary>
/// Runs <c>cpctl doctor</c>: reads the node's files, etcd and the API in parallel, then applies the checks. Changes nothing.
/// </summary>
public sealed class DoctorRun(NodeServices services, StaleStatusCheck staleness)
{
    /// <summary>The deadline for observations. The command ends within five seconds, one of which is for start-up and output.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(4);

    /// <param name="ignored">The checks whose findings are downgraded to notices.</param>
    /// <exception cref="Cpctl.Api.Contract.CpctlException">Exit code 2: not run as root, or not on a control-plane node.</exception>
    public async Task<DoctorReport> RunAsync(IReadOnlyCollection<string> ignored, CancellationToken cancellationToken)
    {
        using var deadline = new ObservationDeadline(Limit, services.Time, cancellationToken);
        var (node, now) = (DoctorNode.Read(services), services.Time.GetUtcNow());
        using var apiObserver = new DoctorApiObserver(node, deadline, services.Time, staleness);
        using var etcdObserver = new EtcdObserver(node, deadline);
        var api = apiObserver.ObserveAsync();
        var etcd = etcdObserver.ObserveAsync(api);
        var facts = new DoctorObservations
        {
            Now = now,
            Node = node,
            Certificates = await deadline.ObserveAsync("the certificates", _ => Task.FromResult(node.InspectCertificates(now))),
            SecretProvider = await deadline.ObserveAsync("the encryption configuration", _ => Task.FromResult(node.ReadSecretProvider())),
            Api = await api,
            Etcd = await etcd,
        };
        return DoctorCheckRunner.Of(facts, ignored);
    }
}

/// <summary>Says why the status of a ControlPlane is too old to rely on; null if it is current.</summary>
public delegate Task<string?> StaleStatusCheck(IKubernetesClient api, ControlPlane controlPlane, CancellationToken cancellationToken);
