using System.Text.Json;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient.Runtime;

namespace Cpctl.KubeClient.Tests.Testing;

/// <summary>Reads and changes the operator's Lease, as another client would.</summary>
internal static class OperatorLease
{
    private const string Namespace = "cpctl-system";
    private const string Name = "operator";

    public static Exception Unreachable => new KubernetesTransportException("unreachable", null);

    public static LeaderElectorOptions Options(string identity) =>
        new()
        {
            Namespace = Namespace,
            Name = Name,
            Identity = identity,
        };

    public static Lease? Lease(this FakeKubernetes api) => api.Find("leases", Namespace, Name)?.Deserialize(ResourceTypes.Leases.Json);

    public static void SetHolder(this FakeKubernetes api, string? holder)
    {
        var lease = api.Lease() ?? new Lease { Metadata = { Namespace = Namespace, Name = Name } };
        var spec = lease.Spec ?? new LeaseSpec { LeaseDurationSeconds = 15 };
        api.Put(ResourceTypes.Leases, lease with { Spec = spec with { HolderIdentity = holder } });
    }

    public static void RemoveLease(this FakeKubernetes api) => api.Delete("leases", Namespace, Name);
}
