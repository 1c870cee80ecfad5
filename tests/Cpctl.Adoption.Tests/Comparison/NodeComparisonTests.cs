using System.Text.Json;
using Cpctl.Adoption.Comparison;
using Cpctl.Adoption.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Kubeadm;
using Cpctl.NodeLocal;

namespace Cpctl.Adoption.Tests.Comparison;

[Trait("Category", "Unit")]
public sealed class NodeComparisonTests
{
    [Theory]
    [InlineData("--profiling=True", "--profiling", true)]
    [InlineData("--event-ttl=1h0m0s", "--event-ttl=1h", true)]
    [InlineData("--goaway-chance=0.010", "--goaway-chance=0.01", true)]
    [InlineData("--feature-gates=A=True,B=false", "--feature-gates=B=False,A=true", true)]
    [InlineData("--audit-policy-file=/c/kube-apiserver-r1/a.yaml", "--audit-policy-file=/c/kube-apiserver-r12/a.yaml", true)]
    [InlineData("--authorization-mode=Node,RBAC", "--authorization-mode=RBAC,Node", false)]
    [InlineData("--etcd-prefix=/a", "--etcd-prefix=/b", false)]
    [InlineData("--profiling=false", "", false)]
    public void Flags_AreComparedByTheirEffect(string before, string after, bool isSame) =>
        Assert.Equal(isSame, NodeComparison.Expected(Server(before), Server(after)).Count == 0);

    [Theory]
    [InlineData("{}", """{"readOnlyPort": 0, "rotateCertificates": false, "syncFrequency": "0s", "logging": {"verbosity": 0}}""", true)]
    [InlineData("""{"evictionHard": {"a": "1", "b": "2"}}""", """{"evictionHard": {"b": "2", "a": "1"}}""", true)]
    [InlineData("""{"containerRuntimeEndpoint": "unix:///var/run/c.sock"}""", """{"containerRuntimeEndpoint": "/run/c.sock"}""", true)]
    [InlineData("""{"featureGates": {"A": false}}""", "{}", false)]
    [InlineData("""{"seccompDefault": true}""", """{"seccompDefault": false}""", false)]
    public void KubeletSettings_AreComparedByTheirEffect(string before, string after, bool isSame) =>
        Assert.Equal(isSame, NodeComparison.Expected(Kubelet("{}", before), Kubelet("{}", after)).Count == 0);

    [Fact]
    public void Unexpected_NamesEveryDifferenceWithItsValues_AndHidesPasswords()
    {
        var before = Server("--v=2 --a=1 --b=1 --some-password=hunter2");
        var predicted = Server("--v=3 --a=2 --b=2 --some-password=hunter2");
        var after = Server("--v=4 --a=2 --b=1");
        after.AddListener("etcd", "::", "2381");

        Assert.Equal(
            [
                "etcd listener *:2381: absent -> present",
                "kube-apiserver flag some-password: (hidden) -> absent",
                "kube-apiserver flag v: 2 -> 4 (planned: 3)",
            ],
            NodeComparison.Unexpected(before, predicted, after)
        );
    }

    [Fact]
    public void Prediction_KeepsTheKubeletsDefaults_AndShowsWhatTheNewFilesDrop()
    {
        var declared = """{"maxPods": 200, "healthzPort": 10248}""";
        var before = Kubelet(declared, """{"maxPods": 200, "healthzPort": 10248, "podPidsLimit": -1}""");
        var predicted = Predict(before, NodeRole.Worker, "v1.33.0");
        var after = predicted with { Values = new(predicted.Values, StringComparer.Ordinal) };
        after.Values["kubelet setting maxPods"] = "110";
        after.Values["kubelet setting podPidsLimit"] = "100";

        var shown = NodeComparison.Expected(before, predicted);
        Assert.Contains(new NodeDifference("kubelet", "setting", "maxPods", "200", "(default)"), shown);
        Assert.DoesNotContain(shown, one => one.Name is "healthzPort" or "podPidsLimit");
        Assert.Equal(["kubelet setting podPidsLimit: -1 -> 100"], NodeComparison.Unexpected(before, predicted, after));
    }

    [Theory]
    [InlineData("v1.21.1", true)]
    [InlineData("v1.34.0", false)]
    public void Prediction_OfAControlPlaneNode_HasTheListenersAndNamesOfItsPods(string version, bool hasPlainPort)
    {
        var keys = Predict(Kubelet("{}", "{}"), NodeRole.ControlPlane, version).Values.Keys.ToList();

        Assert.Equal(hasPlainPort, keys.Remove("kube-scheduler listener 127.0.0.1:10251"));
        Assert.Equal(
            [
                "etcd listener 10.0.0.1:2379",
                "etcd listener 10.0.0.1:2380",
                "etcd listener 127.0.0.1:2379",
                "etcd listener 127.0.0.1:2381",
                "kube-apiserver listener *:6444",
                "kube-controller-manager listener 127.0.0.1:10257",
                "kube-scheduler listener 127.0.0.1:10259",
                "kubelet listener *:10250",
                "kubelet listener 127.0.0.1:10248",
            ],
            keys.Where(key => key.Contains(" listener ", StringComparison.Ordinal)).Order(StringComparer.Ordinal)
        );
        Assert.Contains("kube-apiserver certificate-name 10.96.0.1", keys, StringComparer.Ordinal);
        Assert.Contains("etcd peer-certificate-name cp1", keys, StringComparer.Ordinal);
        Assert.Contains("etcd flag data-dir", keys, StringComparer.Ordinal);
        Assert.DoesNotContain("etcd flag wait-ports", keys, StringComparer.Ordinal);
    }

    [Theory]
    [InlineData("flag", "cert-file", "/ssl/member-cp2.pem", false)]
    [InlineData("listener", "10.0.0.2:2381", "present", false)]
    [InlineData("certificate-name", "cp1", "present", false)]
    [InlineData("flag", "snapshot-count", null, false)]
    [InlineData("flag", "snapshot-count", "5", true)]
    [InlineData("listener", "10.9.9.9:2381", "present", true)]
    [InlineData("certificate-name", "etcd.example.org", "present", true)]
    public void AnotherNode_LosesWhatThePlanDoesNotShow(string kind, string name, string? before, bool isLoss)
    {
        NodeDifference[] plan =
        [
            new("etcd", "flag", "cert-file", "/ssl/member-cp1.pem", "/pki/server.crt"),
            new("etcd", "listener", "10.0.0.1:2381", "present", null),
        ];
        NodeDifference[] own = [new("etcd", kind, name, before, null)];

        Assert.Equal(isLoss, NodeComparison.Beyond(own, "10.0.0.2", NodeComparison.Items(plan, "10.0.0.1"), ["cp1", "cp2"]).Any());
    }

    [Fact]
    public void Observation_IsStoredWithTheTask()
    {
        var task = new NodeTask("1", NodeTaskKind.Adopt, new("cp1", "10.0.0.1", IsWorker: false), [], []) { Before = Server("--v=2") };

        var text = JsonSerializer.Serialize(task, NodeTaskJson.Default.NodeTask);
        var read = JsonSerializer.Deserialize(text, NodeTaskJson.Default.NodeTask)!;

        Assert.Equal("2", read.Before!.Values["kube-apiserver flag v"]);
        Assert.True(read.Before.HasConfigz);
    }

    private static NodeBehavior Predict(NodeBehavior before, NodeRole role, string version)
    {
        var spec = new ControlPlaneSpec { Version = version };
        spec = spec with { Images = spec.Images with { Cpctl = "example.org/cpctl:1" } };
        return NodePrediction.OfCpctl(before, spec, new NodeIdentity("cp1", "10.0.0.1", role, Guid.Empty, "10.0.0.1:6443"), pool: null);
    }

    private static NodeBehavior Kubelet(string declared, string configz) =>
        NodeBehavior.Of(
            new RunningKubelet(ComponentPod.FlagsOf([]), StrictJson.Parse(declared)!.AsObject(), []),
            StrictJson.Parse(configz)!.AsObject()
        );

    private static NodeBehavior Server(string flags)
    {
        var node = Kubelet("{}", "{}");
        node.AddFlags("kube-apiserver", ComponentPod.FlagsOf(flags.Split(' ')));
        return node;
    }
}
