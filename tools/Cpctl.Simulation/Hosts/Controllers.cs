using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Text;
using Cpctl.Simulation.Kernel;
using Cpctl.Simulation.Kubernetes;

namespace Cpctl.Simulation.Hosts;

/// <summary>The controller manager's controllers for nodes and namespaces.</summary>
internal sealed class Controllers(SimulatedProcess process, Container container)
{
    private const string Unreachable = "node.kubernetes.io/unreachable";
    private const string RootMap = "kube-root-ca.crt";
    private static readonly TimeSpan NodeGrace = TimeSpan.FromSeconds(40);
    private static readonly TimeSpan Toleration = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan Quarantine = TimeSpan.FromMinutes(1);

    /// <summary>The controller manager reads the CAs only at its start.</summary>
    private readonly string _authorities = File.ReadAllText(container.PathOf("root-ca-file")!);
    private readonly Dictionary<string, (string? Renewed, TimeSpan At)> _heard = new(StringComparer.Ordinal);
    private int _rounds;

    public void Sync(ClusterView view)
    {
        // Every second round is enough: the real controller looks at the nodes every five seconds.
        if (_rounds++ % 2 != 0)
            return;

        var api = view.Objects;
        var nodes = api.List("nodes").ToList();
        var bound = view.Pods;
        foreach (var node in nodes)
            Watch(api, node, bound[node.Name()]);
        foreach (var pods in bound.Where(pods => pods.Key.Length > 0 && api.Get("nodes", null, pods.Key) is null))
        {
            foreach (var pod in pods.Where(_ => Silence(api, pods.Key) > Quarantine))
                api.Delete("pods", pod.Namespace(), pod.Name());
        }

        foreach (var ns in api.List("namespaces").Where(one => !one.IsDeleted()).Select(one => one.Name()).ToList())
        {
            if (api.Get("serviceaccounts", ns, "default") is null)
                api.Put("serviceaccounts", Json.New(ns, "default"));
            if (api.Get("configmaps", ns, RootMap)?["data"]?["ca.crt"]?.ToString() == _authorities)
                continue;

            var map = Json.New(ns, RootMap);
            map.At("data")["ca.crt"] = _authorities;
            api.Put("configmaps", map);
        }

        Workloads.Sync(view, process);
    }

    private TimeSpan Silence(ApiObjects api, string node)
    {
        var renewed = api.Get("leases", NodeReporter.Leases, node)?["spec"]?["renewTime"]?.ToString();
        if (!_heard.TryGetValue(node, out var heard) || heard.Renewed != renewed)
            heard = _heard[node] = (renewed, process.World.Clock.Elapsed);
        return process.World.Clock.Elapsed - heard.At;
    }

    private void Watch(ApiObjects api, JsonObject stored, IEnumerable<JsonObject> pods)
    {
        var (silence, now) = (Silence(api, stored.Name()), process.Machine.Now);
        var isLost = silence > NodeGrace || stored.Readiness() == "Unknown";
        var isTainted = (stored["spec"]?["taints"]).Items().Any(taint => $"{taint["key"]}" == Unreachable);
        var needsRange = stored["spec"]?["podCIDR"] is null && container.Flag("allocate-node-cidrs") == "true";
        if (needsRange || isLost != isTainted || (isLost && stored.IsReady()))
        {
            var node = stored.Copy();
            var spec = node.At("spec");
            var kept = spec["taints"].Items().Where(taint => $"{taint["key"]}" != Unreachable).Select(taint => taint.Copy());
            string[] effects = isLost ? ["NoSchedule", "NoExecute"] : [];
            spec["taints"] = new JsonArray([.. kept, .. effects.Select(one => new JsonObject { ["key"] = Unreachable, ["effect"] = one })]);
            if (isLost)
                node.SetCondition("Ready", "Unknown", "NodeStatusUnknown", now);
            if (needsRange && FreeRange(api) is { } range)
                (spec["podCIDR"], spec["podCIDRs"]) = (range, new JsonArray(JsonValue.Create(range)));
            api.Put("nodes", node);
        }

        foreach (var pod in pods.Where(pod => isLost && !pod.IsDeleted()).Select(pod => pod.Copy()))
        {
            pod.SetCondition("Ready", "False", "NodeNotReady", now);
            if (silence > NodeGrace + Toleration && pod.Owner()?["kind"]?.ToString() is not ("DaemonSet" or "Node"))
                pod.At("metadata")["deletionTimestamp"] = Rfc3339.Seconds(now);
            api.Put("pods", pod);
        }
    }

    private string? FreeRange(ApiObjects api)
    {
        var all = System.Net.IPNetwork.Parse(container.Flag("cluster-cidr")!.Split(',')[0]);
        var first = all.BaseAddress.GetAddressBytes();
        var used = api.List("nodes").Select(node => $"{node["spec"]?["podCIDR"]}").ToHashSet(StringComparer.Ordinal);
        return Enumerable
            .Range((first[1] << 8) + first[2], 1 << (24 - all.PrefixLength))
            .Select(number => $"{first[0]}.{number >> 8}.{number & 255}.0/24")
            .FirstOrDefault(range => !used.Contains(range));
    }
}
