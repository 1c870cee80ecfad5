using Cpctl.Agent.Planning;
using Cpctl.Etcd.Client;

namespace Cpctl.Agent.Etcd;

/// <summary>What the last exit of this node's etcd reveals about its data.</summary>
/// <param name="Refusal">Why etcd refused to start, or exited before it served.</param>
/// <param name="Damage">The log line in which etcd reported damaged data.</param>
/// <param name="OwnHash">The hash of its own data that etcd logged when it differed from a peer's.</param>
internal sealed record EtcdExitDiagnosis(
    EtcdStartRefusal Refusal,
    string? Damage = null,
    string? ContainerId = null,
    EtcdHash? OwnHash = null
)
{
    public static EtcdExitDiagnosis Good { get; } = new(EtcdStartRefusal.None);
}
