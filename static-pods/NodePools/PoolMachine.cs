using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Machines;

namespace Cpctl.StaticPods.NodePools;

/// <summary>What the machines of a pool are to have. Pure.</summary>
/// <param name="Configuration">Without the content of Secrets.</param>
/// <param name="Secrets">The files from Secrets, by path.</param>
internal sealed record PoolMachine(MachineConfiguration Configuration, Dictionary<string, byte[]> Secrets)
{
    /// <summary>Another value of this annotation makes machines try the same configuration again.</summary>
    public const string Retry = "cpctl.dev/retry";

    public static PoolMachine Of(NodePool pool, ControlPlane cluster, IReadOnlyDictionary<string, Secret> secrets)
    {
        var retry = (pool == PoolView.Rest ? cluster.Metadata : pool.Metadata).Annotations?.GetValueOrDefault(Retry);
        var versions = MachineSecrets.NamedBy(pool).Select(name => secrets.GetValueOrDefault(name)?.Metadata.ResourceVersion);
        return new(
            MachineConfiguration.Of(pool.Spec, KubeletSources.Package(pool.Spec.Kubelet, cluster.Spec)?.ToString(), versions.Append(retry)),
            MachineSecrets.Files(pool.Spec.Machine ?? new(), secrets)
        );
    }

    /// <summary>
    /// The node as <see cref="PoolPlan"/> needs it for its machine. Control-plane nodes take turns as workers do, for no revision carries
    /// the change; each then waits for the approval that a restart of etcd needs.
    /// </summary>
    /// <param name="node">As the API has it.</param>
    /// <param name="kubelet">The same node, as it is for its kubelet.</param>
    public static PoolMember Member(ControlPlaneNode node, PoolMember kubelet) =>
        kubelet with
        {
            IsControlPlane = false,
            Given = MachineProgress.Given(node),
            Runs = MachineProgress.Phase(node) == MachinePhases.Applied ? MachineProgress.Given(node) : null,
            Failure = MachineProgress.Failure(node),
        };

    /// <summary>The node has this configuration, with Secrets for a key that it no longer has.</summary>
    public bool NeedsSealing(ControlPlaneNode node) =>
        node is { Spec.PoolMachine: { SealedTo: { } sealedTo } given, Status.Machine.SealingKey: { } key }
        && given.Id == Configuration.Id
        && sealedTo != key;
}
