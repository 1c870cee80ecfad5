using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Checks;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Kubeadm;
using Cpctl.Etcd.Observation;
using Cpctl.Pki.Inspection;
using Cpctl.StaticPods.Upgrades;

namespace Cpctl.Adoption.Doctor;

/// <summary>All inputs of the checks of <c>cpctl doctor</c>.</summary>
internal sealed record DoctorObservations
{
    public required DateTimeOffset Now { get; init; }

    public required DoctorLocalNode Node { get; init; }

    public required ObservationResult<IReadOnlyList<InspectedCertificateFile>> Certificates { get; init; }

    /// <summary>The provider with which this node's API server writes Secrets; "identity" if it does not encrypt them.</summary>
    public required ObservationResult<string> SecretProvider { get; init; }

    public required ApiObservations Api { get; init; }

    public required EtcdFacts Etcd { get; init; }

    /// <summary>What was found on the machines of all nodes.</summary>
    public IReadOnlyList<Finding> Machines { get; init; } = [];

    /// <summary>Returns the advice for kubeadm on a kubeadm node, and the advice for cpctl on a cpctl node.</summary>
    public string Remedy(string kubeadm, string cpctl) => Node.Kubeadm is null ? cpctl : kubeadm;
}

/// <summary>What <c>cpctl doctor</c> read from the API server.</summary>
internal sealed record ApiObservations
{
    public required ObservationResult<ReleaseVersion> Version { get; init; }

    /// <summary>Why the cluster's endpoint did not answer; null if it did.</summary>
    public string? EndpointProblem { get; init; }

    public required ObservationResult<IReadOnlyList<KubeNode>> Nodes { get; init; }

    /// <summary>The mirror pods of the control plane's components.</summary>
    public required ObservationResult<IReadOnlyList<ComponentPod>> Pods { get; init; }

    public required ObservationResult<IReadOnlyList<RemovedApiUsage>> RemovedApis { get; init; }

    public required ObservationResult<JsonObject> CertificateRequests { get; init; }

    public required ObservationResult<JsonObject> ApiServices { get; init; }

    /// <summary>The ControlPlane and the ControlPlaneNodes; null on a kubeadm node.</summary>
    public ObservationResult<CpctlApiObjects>? Own { get; init; }
}

/// <summary>The ControlPlane and the ControlPlaneNodes, as read from the API. Their status has been checked not to be stale.</summary>
internal sealed record CpctlApiObjects(ControlPlane ControlPlane, IReadOnlyList<ControlPlaneNode> Nodes);

/// <summary>What etcd's members reported.</summary>
/// <param name="Metrics">The metrics of each member that reported its status, by member id.</param>
internal sealed record EtcdFacts(
    ObservationResult<ClusterView> View,
    IReadOnlyDictionary<ulong, ObservationResult<IReadOnlyDictionary<string, double>>> Metrics,
    ObservationResult<SecretEncryptionCounts> Secrets
);

/// <summary>How many Secrets were read from etcd, how many of them are unencrypted, and whether all Secrets were read.</summary>
internal sealed record SecretEncryptionCounts(int Read, int Plain, bool IsComplete);

internal sealed record InspectedCertificateFile(CertificateFile File, PkiFileReport Inspection);

/// <summary>A value that <c>cpctl doctor</c> read from the cluster, or the reason why it could not be read.</summary>
internal sealed record ObservationResult<T>(T? Value, string? Problem = null)
    where T : class
{
    /// <summary>Runs a doctor check's rule on the value. If the value could not be read, the check is reported as skipped.</summary>
    public IEnumerable<Finding> Judge(Func<T, IEnumerable<Finding>> rule) => Value is null ? [DoctorCheck.Unchecked(Problem)] : rule(Value);
}
