using Cpctl.Adoption.Access;
using Cpctl.Adoption.Tasks;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.KubeClient;
using Cpctl.NodeLocal.Host;
using Cpctl.NodeLocal.Phases;
using Cpctl.Pki.Rotation;

namespace Cpctl.Adoption.Adopt;

/// <summary><c>cpctl adopt abort</c>: restores every node's files from before the adoption, and deletes cpctl's objects.</summary>
public sealed class AdoptionAborter(NodeServices services, IUserDialog dialog)
{
    /// <returns>The closing message.</returns>
    /// <exception cref="CpctlException">Exit code 3: the saved kubeadm files no longer fit the cluster.</exception>
    public Task<string> RunAsync(bool isConfirmed, bool dryRun, CancellationToken cancellationToken) =>
        ApiErrorTranslator.ExplainAsync(async () =>
        {
            using var cluster = await ClusterAdminAccess.OpenAsync(services, [], cancellationToken);
            var tasks = new NodeTaskRunner(services, cluster);
            if (await AdoptionRecord.TryReadAsync(cluster, cancellationToken) is not { } record)
            {
                if (await cluster.Api.DefinedAtAsync(ResourceTypes.ControlPlanes, cancellationToken) is not null)
                    throw Refused(["cpctl has made this cluster, or has restored it"]);

                // Delete cpctl's namespace, which a command that was killed during its checks may have left behind.
                if (!dryRun)
                    await AdoptionPhase.RunAllAsync(dialog, [new("objects", tasks.DeleteNamespaceAsync)], cancellationToken);
                return "No adoption has begun. The cluster is kubeadm's.\n";
            }

            if (
                record.Kind != AdoptionOperation.Abort
                && await ObstaclesAsync(cluster, record, cancellationToken) is { Count: > 0 } obstacles
            )
            {
                throw Refused(obstacles);
            }

            var names = record.Changed.Count == 0 ? "no node" : NameList.Of(record.Changed.Select(node => node.Name));
            var plan =
                $"The files from before the adoption return to {names}, workers in batches. cpctl's objects are deleted, "
                + $"with namespace {WellKnownNames.SystemNamespace}. Settings that were changed in the ControlPlane since are lost.\n";
            if (dryRun)
                return plan;
            if (!isConfirmed)
                dialog.Confirm(plan);

            // Use the cluster's current cpctl image: after a cpctl update, nodes may no longer have the image that the adoption used.
            if (record.Kind != AdoptionOperation.Abort && record.Adopted.Count > 0)
                record.Spec["images"]!["cpctl"] = (await cluster.LiveSpecAsync(cancellationToken))["images"]!["cpctl"]!.DeepClone();

            var back = new ClusterReturnToKubeadm(cluster, tasks, record with { Kind = AdoptionOperation.Abort });
            await AdoptionPhase.RunAllAsync(
                dialog,
                [
                    .. record.Kind == AdoptionOperation.Abort ? [] : new AdoptionPhase[] { new("check", back.BeginAbortAsync) },
                    .. back.NodeSteps,
                    back.LastStep,
                ],
                cancellationToken
            );
            return "The cluster is kubeadm's again, with the files that it had.\n";
        });

    /// <summary>Lists the cluster changes since the adoption that would break kubeadm's saved files. Pure.</summary>
    internal static IReadOnlyList<string> Obstacles(AdoptionRecord record, ControlPlane? live, IEnumerable<ControlPlaneNode> nodes)
    {
        if (record.Kind == AdoptionOperation.Ejection)
            return ["the cluster is being ejected"];
        if (record.Origin is null)
            return ["cpctl has made this cluster, or has restored it"];
        if (live is null)
            return [];

        var (then, now) = (record.ReadSpec(), EffectiveSpec.Of(live).Spec);
        var known = record.Changed.Concat(record.ControlPlane).Select(node => node.Name);
        (bool Holds, string What)[] changes =
        [
            (live.Status is { Keys.Generation: > 0 } || RotationPreconditions.Progress(live) is not null, "keys have been rotated"),
            (now.Version != then.Version || now.EtcdVersion != then.EtcdVersion, "Kubernetes or etcd has another version"),
            (now.ControlPlaneEndpoint != then.ControlPlaneEndpoint || now.VirtualIP is not null, "cpctl provides the endpoint"),
            (now.KubeProxy.Enabled == true, "cpctl runs kube-proxy, which reaches the API through its agents"),
            (nodes.Select(node => node.Metadata.Name).Except(known, StringComparer.Ordinal).Any(), "nodes have joined with cpctl"),
            (
                record.ControlPlane.Any(member => record.Adopted.Contains(member.Name) && nodes.All(node => node.Spec.Ip != member.Ip)),
                "a control-plane node has left or moved"
            ),
        ];
        return [.. changes.Where(change => change.Holds).Select(change => change.What)];
    }

    private static CpctlException Refused(IEnumerable<string> reasons) =>
        new(
            ExitCode.Refused,
            "there are no earlier files to return to",
            string.Join('\n', reasons),
            "Use `cpctl eject`. Nothing was changed."
        );

    private static async Task<IReadOnlyList<string>> ObstaclesAsync(
        ClusterAdminAccess cluster,
        AdoptionRecord record,
        CancellationToken cancellationToken
    ) =>
        Obstacles(
            record,
            await cluster.Api.TryGetAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, cancellationToken),
            await cluster.ManagedNodesAsync(cancellationToken)
        );
}
