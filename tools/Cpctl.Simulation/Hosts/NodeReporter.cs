using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Text;
using Cpctl.Simulation.Kernel;
using Cpctl.Simulation.Kubernetes;

namespace Cpctl.Simulation.Hosts;

/// <summary>The kubelet's work in the API: its Node, its Lease and its pods. Pods from the API get a status, but do not run.</summary>
internal sealed class NodeReporter(SimulatedProcess kubelet, string name, Container command, JsonObject config, StaticPods pods)
{
    public const string Leases = "kube-node-lease";
    private const string Mirror = "kubernetes.io/config.mirror";
    private static readonly TimeSpan Heartbeat = TimeSpan.FromSeconds(10);

    private TimeSpan _nextHeartbeat;
    private JsonObject? _reported;
    private object?[] _seen = [];

    /// <summary>A kubelet registers once. If its Node is deleted, only a restart brings it back.</summary>
    public bool IsRegistered { get; private set; }

    private DateTimeOffset Now => kubelet.Machine.Now;

    public void Sync(ClusterView view)
    {
        var api = view.Objects;
        if (!IsRegistered && api.Get("nodes", null, name) is null)
            api.Put("nodes", NewNode());
        IsRegistered = true;
        if (api.Get("nodes", null, name) is not { } node)
            return;

        if (kubelet.World.Clock.Elapsed >= _nextHeartbeat)
        {
            _nextHeartbeat = kubelet.World.Clock.Elapsed + Heartbeat;
            if (node != _reported)
                api.Put("nodes", WithStatus(node.Copy()));
            _reported = node;
            ElectedProgram.Renew(api, Leases, name, name, 40, Now);
        }

        // Everything that SyncPods reads. A stored object is a new instance after each write, so comparing references finds changes.
        object?[] seen =
        [
            node,
            .. view.Pods[name],
            .. pods.Wanted.Select(pod =>
                (pod, pods.LastRun(pod)?.Process, pods.LastRun(pod)?.Process.IsAlive, api.Get("namespaces", null, pod.Namespace))
            ),
        ];
        if (!seen.SequenceEqual(_seen))
            SyncPods(api, node, view.Pods[name]);
        _seen = seen;
    }

    private void SyncPods(ApiObjects api, JsonObject node, IEnumerable<JsonObject> bound)
    {
        foreach (var pod in bound)
        {
            var hash = pod["metadata"]?["annotations"]?[Mirror]?.ToString();
            if (pod.IsDeleted() || (hash is not null && !pods.Wanted.Exists(wanted => wanted.Uid == hash)))
            {
                api.Delete("pods", pod.Namespace(), pod.Name());
            }
            else if (hash is null && pod["status"]?["phase"]?.ToString() is not ("Succeeded" or "Failed"))
            {
                var isFatal = Container.IsFatal(pod["spec"]!["containers"]!.ToJsonString());
                api.Put("pods", WithStatus(pod.Copy(), !isFatal, isFatal ? 5u : 0u));
            }
        }

        foreach (var pod in pods.Wanted.Where(pod => api.Get("namespaces", null, pod.Namespace) is not null))
        {
            var mirror = (api.Get("pods", pod.Namespace, pod.Name) ?? pod.Pod).Copy();
            var (metadata, run) = (mirror.At("metadata"), pods.LastRun(pod));
            (metadata["name"], metadata["namespace"], mirror.At("spec")["nodeName"]) = (pod.Name, pod.Namespace, name);
            metadata["ownerReferences"] = Json.Owners("v1", "Node", node);
            (metadata.At("annotations")[Mirror], metadata.At("annotations")["kubernetes.io/config.hash"]) = (pod.Uid, pod.Uid);
            api.Put("pods", WithStatus(mirror, run is { Process.IsAlive: true }, run?.Status.Metadata.Attempt ?? 0));
        }
    }

    private JsonObject WithStatus(JsonObject pod, bool isRunning, uint restarts)
    {
        var (status, main) = (pod.At("status"), pod["spec"]!["containers"]![0]!);
        var state = isRunning
            ? new JsonObject { ["running"] = new JsonObject() }
            : new JsonObject { ["waiting"] = new JsonObject { ["reason"] = restarts > 0 ? "CrashLoopBackOff" : "ContainerCreating" } };
        (status["phase"], status["hostIP"]) = (isRunning || restarts > 0 ? "Running" : "Pending", kubelet.Machine.Address.ToString());
        status["startTime"] ??= Rfc3339.Seconds(Now);
        status["containerStatuses"] = new JsonArray(
            new JsonObject
            {
                ["name"] = $"{main["name"]}",
                ["image"] = $"{main["image"]}",
                ["ready"] = isRunning,
                ["restartCount"] = restarts,
                ["state"] = state,
            }
        );
        pod.SetCondition("Ready", isRunning ? "True" : "False", isRunning ? "" : "ContainersNotReady", Now);
        return pod;
    }

    private JsonObject NewNode()
    {
        var node = Json.New(null, name);
        var labels = $"kubernetes.io/hostname={name},kubernetes.io/os=linux,kubernetes.io/arch=amd64,{command.Flag("node-labels")}";
        foreach (var pair in labels.Split(',', StringSplitOptions.RemoveEmptyEntries).Select(label => label.Split('=')))
            node.At("metadata").At("labels")[pair[0]] = pair[^1];
        var flagged = command.Flag("register-with-taints")?.Split(',').Select(taint => taint.Split('=', ':'));
        var taints = flagged?.Select(parts => new JsonObject { ["key"] = parts[0], ["effect"] = parts[^1] });
        node.At("spec")["taints"] = new JsonArray([.. taints ?? config["registerWithTaints"].Items().Select(taint => taint.Copy())]);
        return WithStatus(node);
    }

    private JsonObject WithStatus(JsonObject node)
    {
        var (status, machine) = (node.At("status"), kubelet.Machine);
        var size = new JsonObject
        {
            ["cpu"] = "4",
            ["memory"] = "8Gi",
            ["pods"] = $"{config["maxPods"].Number(110)}",
        };
        (status["capacity"], status["allocatable"]) = (size, size.Copy());
        status["addresses"] = new JsonArray(
            new JsonObject { ["type"] = "InternalIP", ["address"] = machine.Address.ToString() },
            new JsonObject { ["type"] = "Hostname", ["address"] = name }
        );
        status["nodeInfo"] = new JsonObject
        {
            ["kubeletVersion"] = $"v{command.Version}",
            ["containerRuntimeVersion"] = $"containerd://{CriServer.Version}",
            ["machineID"] = Json.Hash(machine.Name),
            ["bootID"] = Json.Hash($"{machine.Name}/{machine.Boots}"),
        };
        node.SetCondition("Ready", "True", "KubeletReady", Now);
        return node;
    }
}
