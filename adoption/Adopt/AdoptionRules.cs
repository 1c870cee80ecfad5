using System.Net;
using Cpctl.Adoption.Access;
using Cpctl.Adoption.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Observation;
using Cpctl.NodeLocal;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Adoption.Adopt;

/// <summary>Decides from etcd's members and the Nodes whether a cluster can be adopted, and in which order. Pure.</summary>
internal static class AdoptionRules
{
    private static readonly string[] LocalServers = ["server: https://127.0.0.1:", "server: https://localhost:", "server: https://[::1]:"];

    /// <summary>
    /// Lists the nodes that run etcd members. The local node comes first, so that a failed adoption fails where the user is logged in.
    /// </summary>
    public static IReadOnlyList<NodeTaskTarget> ControlPlane(
        ClusterView view,
        IReadOnlyList<KubeNode> nodes,
        string own,
        ControlPlaneSpec spec
    ) =>
        [
            .. from member in view.Members
            let node = NodeOf(member, nodes)
            where node is not null
            orderby node.Metadata.Name != own, node.Metadata.Name
            select NodeAt(node, ClusterAdminAccess.AddressOf(member.Info) ?? "", isWorker: false, spec),
        ];

    /// <summary>Lists the names and addresses of the Nodes that run no API server.</summary>
    public static IEnumerable<string> NamesOfWorkers(IEnumerable<KubeNode> nodes) =>
        nodes
            .Where(node => !NodeLabels.IsControlPlane(node.Metadata.Labels))
            .SelectMany(node => Addresses(node).Append(node.Metadata.Name!));

    /// <summary>Lists the workers that can get an agent now, and says why each of the others can't.</summary>
    public static (IReadOnlyList<NodeTaskTarget> Able, IReadOnlyList<string> Skipped) Workers(
        IEnumerable<KubeNode> nodes,
        ControlPlaneSpec spec
    )
    {
        var workers = nodes.Where(node => !NodeLabels.IsControlPlane(node.Metadata.Labels)).ToLookup(Obstacle, StringComparer.Ordinal);
        return (
            [.. workers[""].Select(node => NodeAt(node, Addresses(node).First(), isWorker: true, spec))],
            [
                .. from same in workers
                where same.Key.Length > 0
                select $"no agent goes to {NameList.Of(same.Select(node => node.Metadata.Name))} now: {same.Key}",
            ]
        );

        static string Obstacle(KubeNode node) =>
            node.Metadata.Labels?.GetValueOrDefault("kubernetes.io/os") is not (null or "linux") ? "cpctl runs only on Linux"
            : !NodeName.IsDnsName(node.Metadata.Name!) ? "a worker's name must have at most 63 characters"
            : !(node.IsReady() || node.LacksNetworkPlugin()) || !Addresses(node).Any() ? "the Node is not Ready"
            : "";
    }

    public static IEnumerable<string> Refusals(ClusterView view, IReadOnlyList<KubeNode> nodes, bool allowsOutage)
    {
        if (!view.IsLinearizable)
            return [$"etcd has no quorum: {view.Problem}"];

        return
        [
            .. ClusterApiOwnershipCheck.Refusals(nodes),
            .. view.Members.Select(member => Refusal(member, Host(member))).OfType<string>(),
            .. from node in nodes
            where NodeLabels.IsControlPlane(node.Metadata.Labels)
            where !view.Members.Any(member => ReferenceEquals(Host(member), node))
            select $"the control-plane Node {node.Metadata.Name} has no etcd member of its name or address: join it, or delete the Node",
            .. view
                .Alarms.Select(alarm => $"etcd has raised the alarm {alarm.Kind}: `cpctl doctor` names the remedy")
                .Distinct(StringComparer.Ordinal),
            .. view.Voters.Count() == 2 && !allowsOutage
                ? ["with two etcd members, writes stop while one restarts: join a third node, or set spec.rollout.allowOutage with --patch"]
                : Array.Empty<string>(),
        ];

        // A single member often keeps etcd's default peer URL on localhost, so that only its client URL tells where it runs.
        KubeNode? Host(ObservedMember member) =>
            NodeOf(member, nodes)
            ?? nodes.FirstOrDefault(node => NodeLabels.IsControlPlane(node.Metadata.Labels) && ClientAddress(member, node) is not null);
    }

    /// <summary>Warns about each node whose kubelet and etcd member have different addresses: cpctl uses one address for both.</summary>
    public static IEnumerable<string> MovedAddresses(IEnumerable<NodeTaskTarget> members, IReadOnlyList<KubeNode> nodes) =>
        from member in members
        join node in nodes on member.Name equals node.Metadata.Name
        where Addresses(node).Any() && !Addresses(node).Contains(member.Ip, StringComparer.Ordinal)
        select $"the address {Addresses(node).First()} of Node {member.Name}: it becomes {member.Ip}, that of its etcd member";

    /// <summary>Warns if kube-proxy needs an installer's proxy on localhost, which a joined or demoted worker does not have.</summary>
    /// <param name="files">The files in kube-proxy's ConfigMap.</param>
    public static IEnumerable<string> KubeProxyRisks(IEnumerable<string> files) =>
        files.Any(text => LocalServers.Any(server => text.Contains(server, StringComparison.Ordinal)))
            ? ["kube-proxy reaches the API on localhost, where a new worker has no proxy: set spec.kubeProxy.enabled before one joins"]
            : [];

    private static string? Refusal(ObservedMember member, KubeNode? node) =>
        node is null
            ? $"etcd member {member.Info.Display} has no Node of its name, and no control-plane Node is at its peer URL "
                + $"{string.Join(',', member.Info.PeerUrls)}: correct the URL with `etcdctl member update`, or start the member's node, "
                + "or remove the member"
        : member.IsLearner ? $"etcd member {member.Info.Name} is a learner: promote it, or remove it"
        : !member.IsHealthy ? $"etcd member {member.Info.Name} is not healthy: {member.Problem}"
        : !(node.IsReady() || node.LacksNetworkPlugin()) ? $"Node {node.Metadata.Name} is not Ready"
        : !NodeName.IsValid(node.Metadata.Name!) ? $"cpctl can't use the node name {node.Metadata.Name}"
        : member.Info.PeerUrls is not [var url]
        || ClusterAdminAccess.AddressOf(member.Info) is not { } address
        || !IPAddress.TryParse(address, out var parsed)
        || IPAddress.IsLoopback(parsed)
        || url != EtcdUrls.Peer(address)
        || NodeOf(member, [node]) is null
            ? WrongPeerUrl(member, EtcdUrls.Peer(ClientAddress(member, node) ?? Addresses(node).FirstOrDefault("ADDRESS")))
        : null;

    private static string WrongPeerUrl(ObservedMember member, string url) =>
        $"etcd member {member.Info.Name} must have one peer URL with its node's IP address, but has "
        + $"{string.Join(',', member.Info.PeerUrls)}: restart it with --listen-peer-urls={url}, --peer-cert-file, --peer-key-file and "
        + $"--peer-trusted-ca-file, then run `etcdctl member update {MemberId.ToText(member.Info.Id)} --peer-urls={url}`";

    private static string? ClientAddress(ObservedMember member, KubeNode node) =>
        Addresses(node).FirstOrDefault(address => member.Info.ClientUrls.Contains(EtcdUrls.Client(address), StringComparer.Ordinal));

    private static KubeNode? NodeOf(ObservedMember member, IReadOnlyList<KubeNode> nodes) =>
        nodes.FirstOrDefault(node => node.Metadata.Name == member.Info.Name)
        ?? nodes.FirstOrDefault(node =>
            NodeLabels.IsControlPlane(node.Metadata.Labels)
            && Addresses(node).Any(address => address == ClusterAdminAccess.AddressOf(member.Info))
        );

    private static NodeTaskTarget NodeAt(KubeNode node, string ip, bool isWorker, ControlPlaneSpec spec) =>
        new(
            node.Metadata.Name!,
            ip,
            isWorker,
            Subnets.IsDualStack(spec.Networking) ? Addresses(node).FirstOrDefault(other => IsV6(other) != IsV6(ip)) : null
        );

    private static bool IsV6(string address) => address.Contains(':', StringComparison.Ordinal);

    private static IEnumerable<string> Addresses(KubeNode node) =>
        (node.Status?.Addresses ?? []).Where(address => address.Type == "InternalIP").Select(address => address.Address);
}
