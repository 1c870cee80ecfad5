namespace Cpctl.EndToEnd.Tests.Faults;

/// <summary>
/// Faults for the soak test in which an administrator deletes or replaces API objects, or requests restarts and renewals.
/// </summary>
internal static class ObjectInterventions
{
    public const string NodesDeleted = "ControlPlaneNodes deleted with their definition";

    private const string Revisions = "kubectl -n cpctl-system get secrets -o name --field-selector type=cpctl.dev/revision";

    public static IReadOnlyList<Intervention> All { get; } =
    [
        Of("a setting changed and its revision deleted", target =>
            $"{SettingInterventions.ChangeEventTtl(target)}; sleep 3; "
            + $"{Revisions} --sort-by .metadata.creationTimestamp | tail -1 | xargs -r kubectl -n cpctl-system delete --wait=false"
        ) with
        {
            Kind = InterventionKind.Request,
            Needs = InterventionNeeds.EventTtl,
            AtMost = 2,
        },
        Of("every revision deleted", _ => $"{Revisions} | xargs -r kubectl -n cpctl-system delete --wait=false"),
        Of("cluster-info deleted", _ => "kubectl -n kube-public delete configmap cluster-info --ignore-not-found") with
        {
            Needs = InterventionNeeds.ClusterInfo,
        },
        Of("cluster-info names another server", target =>
            $"kubectl -n kube-public get configmap cluster-info -o json | sed 's#server: https://[^\\]*#server: https://{target.Cluster.UnusedAddress}:6443#' | kubectl replace -f -"
        ) with
        {
            Needs = InterventionNeeds.ClusterInfo,
        },
        Of("roles and bindings of cpctl deleted", _ =>
            "kubectl get clusterrolebindings,clusterroles -o name | grep cpctl | grep -v cpctl-load | xargs -r kubectl delete --wait=false --ignore-not-found"
        ) with
        {
            Needs = InterventionNeeds.Operators,
        },
        Of(NodesDeleted, _ => "kubectl delete crd controlplanenodes.cpctl.dev --wait=false --ignore-not-found") with
        {
            Needs = InterventionNeeds.Operators,
        },
        Of("EtcdBackups deleted with their definition", _ => "kubectl delete crd etcdbackups.cpctl.dev --wait=false --ignore-not-found"),
        Of("the ControlPlane replaced by force", _ =>
            "kubectl get controlplane cluster -o json > /run/cluster.json; kubectl replace --force -f /run/cluster.json"
        ),
        // Deleting the Node of a machine that stays silent is the documented way to remove it.
        Of("a Node deleted", target => $"kubectl delete node {target.Node.Name} --wait=false --ignore-not-found") with
        {
            Needs = InterventionNeeds.Agent | InterventionNeeds.Boot,
        },
        Of("a Node's labels removed", target => $"kubectl label node {target.Node.Name} node-role.kubernetes.io/control-plane- || true"),
        Of("leases of cpctl deleted", _ => "kubectl -n cpctl-system delete lease --all --wait=false"),
        Of("the namespace cpctl-system deleted", _ => "kubectl delete namespace cpctl-system --wait=false --ignore-not-found") with
        {
            Needs = InterventionNeeds.OwnNamespace,
        },
        Of("mirror pods deleted", target =>
            $"kubectl -n kube-system delete pod --field-selector spec.nodeName={target.Node.Name} --wait=false --grace-period=0 --force"
        ),
        Of("every certificate renewed by request", _ => "cpctl certs renew --no-wait") with
        {
            Kind = InterventionKind.Request,
            AtMost = 2,
        },
        Of("the front proxy's authority rotated", _ => "cpctl certs rotate front-proxy --no-wait || [ $? = 3 ]") with
        {
            Kind = InterventionKind.Request,
            AtMost = 1,
        },
        new("two nodes' etcds restarted at once by request", InterventionKind.Request, target =>
            Task.WhenAll(target.Nodes.Take(2).Select(node => node.CpctlAsync("node", "restart", node.Name, "etcd", "--no-wait")))
        ),
    ];

    private static Intervention Of(string name, Func<InterventionTarget, string> script) =>
        InterventionCatalogue.OnApi(name, InterventionKind.Objects, script);
}
