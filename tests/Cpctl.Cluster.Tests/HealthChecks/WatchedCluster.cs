using System.Text.Json;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Cluster.HealthChecks;
using Cpctl.Cluster.Manifests;
using Microsoft.Extensions.Time.Testing;
using static Cpctl.Cluster.Tests.TestObjects;

namespace Cpctl.Cluster.Tests.HealthChecks;

/// <summary>Three working control-plane nodes with kube-proxy and DNS, which a test damages, and the rule that watches them.</summary>
internal sealed class WatchedCluster
{
    public const string NoPlugin = "container runtime network not ready: NetworkReady=false reason:NetworkPluginNotReady";
    private const string KubeSystem = "kube-system";

    public WatchedCluster()
    {
        Rule = NewRule();
        foreach (var number in new[] { 1, 2, 3 })
        {
            Nodes.Add(NewNode(number));
            AddKubeNode($"cp{number}");
            PutPod("kube-proxy", $"cp{number}");
        }

        PutPod("coredns", "cp1");
        PutPod("coredns", "cp2");
        PutWorkload("kube-proxy");
        PutWorkload("coredns");
        PutRolesAndServices();
    }

    public FakeTimeProvider Time { get; } = new();

    public FakeKubernetes Api { get; } = new();

    public ControlPlane ControlPlane { get; } = new() { Spec = { KubeProxy = { Enabled = true } } };

    public List<ControlPlaneNode> Nodes { get; } = [];

    /// <summary>The workers' ControlPlaneNodes, whose heartbeats are not renewed.</summary>
    public List<ControlPlaneNode> Workers { get; } = [];

    public List<KubeNode> KubeNodes { get; } = [];

    public HashSet<string> Renewing { get; } = [ComponentNames.Scheduler, ComponentNames.ControllerManager];

    public ClusterHealthRule Rule { get; set; }

    public int Reapplied { get; private set; }

    public ConditionResult DataPlane => Rule.Decide(ControlPlane, Time.GetUtcNow())!;

    /// <summary>Everything that makes <c>cpctl status</c> fail, as "reason: message" lines.</summary>
    public string Faults =>
        string.Join(
            '\n',
            Rule.Problems(ControlPlane, Time.GetUtcNow())
                .Concat(DataPlane.Status == ConditionStatus.False ? [(DataPlane.Reason, DataPlane.Message)] : [])
                .Select(fault => $"{fault.Item1}: {fault.Item2}")
        );

    public string Notices => string.Join('\n', Rule.Notices(ControlPlane, Time.GetUtcNow()).Select(one => $"{one.Reason}: {one.Message}"));

    public static PodStatus Waiting(string reason) =>
        new() { ContainerStatuses = [new ContainerStatus { State = new() { Waiting = new() { Reason = reason } } }] };

    public ClusterHealthRule NewRule() => new(Api.For(ClusterHealthMonitor.Declaration), () => Reapplied++, Time);

    public KubeNode AddKubeNode(string name)
    {
        var node = new KubeNode
        {
            Metadata = { Name = name, CreationTimestamp = Time.GetUtcNow().AddDays(-1) },
            Status = new() { Conditions = [Condition("Ready", "True")] },
        };
        KubeNodes.Add(node);
        return node;
    }

    /// <summary>Stores these objects of kube-proxy and DNS under the names that the product's templates give them.</summary>
    public void PutRolesAndServices()
    {
        foreach (var template in new[] { "kube-proxy.yaml", "coredns.yaml" })
        {
            using var text = new StreamReader(typeof(ClusterHealthRule).Assembly.GetManifestResourceStream(template)!);
            var objects = ManifestParser.Read(template, text.ReadToEnd()).Select(ManifestObjectReference.Of);
            foreach (var one in objects.Where(one => one.Kind is "ClusterRole" or "ClusterRoleBinding" or "Service"))
            {
                var type = ResourceTypes.Any(one.Identity.Group, "v1", Declarations.PluralOf(one.Kind), one.Namespace is not null);
                PutNamed(type, one.Namespace, one.Name);
            }
        }
    }

    public void PutNamed(ResourceType<MetadataOnlyObject> type, string? ns, string name) =>
        Api.Put(type, new MetadataOnlyObject { Metadata = { Namespace = ns, Name = name } });

    public void PutWorkload(string name, long generation = 1)
    {
        var isProxy = name == "kube-proxy";
        Api.Put(
            isProxy ? ResourceTypes.DaemonSets : ResourceTypes.Deployments,
            new Workload
            {
                Metadata = Metadata(name, "cpctl.dev/manifests", isProxy ? ManifestsReference.KubeProxy : ManifestsReference.Dns) with
                {
                    Generation = generation,
                },
                Spec =
                {
                    Replicas = isProxy ? null : 2,
                    Selector = new() { MatchLabels = Metadata(name, "app", name).Labels },
                },
                Status =
                {
                    ObservedGeneration = 1,
                    DesiredNumberScheduled = 3,
                    NumberAvailable = 3,
                },
            }
        );
    }

    /// <param name="status">That of a ready pod if null.</param>
    public void PutPod(string app, string node, PodStatus? status = null, bool isScheduled = true, bool isNew = false)
    {
        var pod = new Pod
        {
            Metadata = Metadata($"{app}-{node}", "app", app) with { CreationTimestamp = Time.GetUtcNow().AddDays(isNew ? 0 : -1) },
            Spec = new() { NodeName = isScheduled ? node : null, HostNetwork = app == "kube-proxy" },
            Status = status ?? new() { Conditions = [Condition("Ready", "True")] },
        };

        // cpctl selects pods by these two defaults of the API server.
        var json = JsonSerializer.SerializeToNode(pod, ResourceTypes.Pods.Json)!.AsObject();
        json["spec"]!["schedulerName"] = "default-scheduler";
        json["status"]!["phase"] ??= isScheduled ? "Running" : "Pending";
        Api.Put(ResourceTypes.Pods.Plural, json);
    }

    public void Warn(ObjectReference about, string reason, string message, int count) =>
        Api.Put(
            ResourceTypes.Events,
            new KubeEvent
            {
                Metadata = Metadata(reason, "a", "b"),
                InvolvedObject = about,
                Type = "Warning",
                Reason = reason,
                Message = message,
                Count = count,
            }
        );

    /// <summary>Observes now, and then every ten seconds for the given time.</summary>
    public async Task WatchAsync(int seconds, Action? between = null)
    {
        await ObserveAsync();
        for (var passed = 0; passed < seconds; passed += 10)
        {
            Time.Advance(TimeSpan.FromSeconds(10));
            between?.Invoke();
            await ObserveAsync();
        }
    }

    public async Task QuietAsync(int seconds)
    {
        await WatchAsync(seconds, () => Assert.Empty(Faults));
        Assert.Empty(Faults);
    }

    /// <summary>Asserts that the fault is reported after exactly this time on the fake clock.</summary>
    public async Task ReportsAfterAsync(int seconds, string expected)
    {
        await WatchAsync(seconds, () => Assert.Empty(Faults));
        Assert.StartsWith(expected, Faults, StringComparison.Ordinal);
    }

    private static ObjectMeta Metadata(string name, string label, string value) =>
        new()
        {
            Name = name,
            Uid = name,
            Namespace = KubeSystem,
            Labels = new Dictionary<string, string>(StringComparer.Ordinal) { [label] = value },
        };

    private static ControlPlaneNode NewNode(int number) =>
        new()
        {
            Metadata = { Name = $"cp{number}" },
            Spec = { TargetRevision = 1, Ip = $"10.0.0.{number}" },
            Status = new()
            {
                CurrentRevision = 1,
                LastGoodRevision = 1,
                Components =
                [
                    .. new[] { ComponentNames.ApiServer, ComponentNames.Scheduler, ComponentNames.ControllerManager }.Select(
                        name => new ComponentStatus { Name = name, Ready = true }
                    ),
                ],
            },
        };

    private Task ObserveAsync()
    {
        Nodes.ForEach(node => node.Status!.LastHeartbeat = Time.GetUtcNow());
        foreach (var name in Renewing)
        {
            Api.Put(
                ResourceTypes.Leases,
                new Lease
                {
                    Metadata = Metadata(name, "a", "b"),
                    Spec = new() { RenewTime = Time.GetUtcNow() },
                }
            );
        }

        return Rule.ObserveAsync(ControlPlane, [.. Nodes, .. Workers], KubeNodes, TestContext.Current.CancellationToken);
    }
}
