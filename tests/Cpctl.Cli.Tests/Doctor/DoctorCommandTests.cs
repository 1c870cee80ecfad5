using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json.Nodes;
using Cpctl.Adoption.Doctor;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Cli.Tests.Fuzz;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Tests;
using Cpctl.NodeLocal.Tests.Host;
using Cpctl.TestSupport;

namespace Cpctl.Cli.Tests.Doctor;

/// <summary>`cpctl doctor` on the files of a kubeadm node, whose etcd and API server are ports of the test.</summary>
[Trait("Category", "Unit")]
public sealed class DoctorCommandTests : IDisposable
{
    private readonly KubeadmFolder _files = new(TimeProvider.System.GetUtcNow());

    /// <summary>Holds a port, which refuses connections until the socket listens, and then accepts them and says nothing.</summary>
    private readonly Socket _server = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);

    public DoctorCommandTests()
    {
        _server.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var port = ((IPEndPoint)_server.LocalEndPoint!).Port;
        _files.WriteKubeconfig("admin", server: $"https://127.0.0.1:{port}");
        _files.WriteManifest(
            "kube-apiserver",
            "--advertise-address=127.0.0.1",
            $"--secure-port={port}",
            $"--etcd-servers=https://127.0.0.1:{port}",
            $"--encryption-provider-config={KubeadmFolder.Pki}/encryption.yaml"
        );
    }

    public void Dispose()
    {
        _server.Dispose();
        _files.Dispose();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Doctor_EtcdAndApiRefuseOrHang_NamesEveryCheckThatNeedsThemAndChangesNothing(bool hangs)
    {
        if (hangs)
            _server.Listen();
        var before = Files();

        var run = await RunAsync("-o", "json");

        var findings = JsonNode.Parse(run.Output)!["findings"]!.AsArray();
        Assert.Equal((1, ""), (run.ExitCode, run.Error));
        Assert.All(findings, one => Assert.Equal(["severity", "check", "message", "remedy"], one!.AsObject().Select(field => field.Key)));
        Assert.Contains(findings, one => ((string?)one!["severity"], (string?)one["check"]) is ("critical", "api"));
        Assert.Equal(["address", "certificates", "manifests"], DoctorChecks.All.Except(findings.Select(one => (string)one!["check"]!)));
        Assert.Equal(before, Files());
    }

    [Fact]
    public async Task Doctor_ApiAnswers_ReadsMirrorPodsNodesAndMetrics()
    {
        using var api = new DamagedApi(path => (200, Encoding.UTF8.GetBytes(Answer(path))));
        _files.WriteKubeconfig("admin", server: api.Address);

        var report = Yaml.Read((await RunAsync("-o", "yaml")).Output)!;

        var messages = report["findings"]!.AsArray().Select(one => (string?)one!["message"]).ToList();
        Assert.Equal(("cp1", "kubeadm"), ((string?)report["node"], (string?)report["installer"]));
        Assert.Contains("--v of kube-scheduler differs between nodes: \"1\" on cp1; \"2\" on cp2", messages);
        Assert.Contains("w1: a kubelet must not be newer than the API server, and this one is v1.35.0", messages);
        Assert.Contains("example.k8s.io/v1beta1 things: v1.35 no longer serves it; clients request it", messages);
        Assert.DoesNotContain(messages, message => message!.Contains("endpoints", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Doctor_Machine_NamesTheKubeletsLastExitAndALostAddress()
    {
        var host = new FakeHost();
        host.Answers["--lines=5000"] = "E0101 1 run.go:72] command failed: unknown flag: --old\nError syncing pod\n";
        TemporaryNode.Write(_files.Paths.At("var/lib/kubelet/kubeadm-flags.env"), "KUBELET_KUBEADM_ARGS=--node-ip=10.0.0.1,10.0.0.7\n");

        var run = await CommandRun.OfAsync(_files.Node, host, "doctor", "--machine");

        run.AssertOutput(1, "it last failed with: command failed: unknown flag: --old\n", "the address 10.0.0.7,");
        Assert.DoesNotContain("10.0.0.1", run.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Doctor_FileNameWithControlCharacters_StaysOneLineOfText()
    {
        TemporaryNode.Write(_files.Paths.Manifest("a\u001b[2J\ncritical"));
        TemporaryNode.Write(
            _files.Paths.At("var/lib/kubelet/kubeadm-flags.env"),
            "KUBELET_KUBEADM_ARGS=\"--hostname-override=first --v=2\"\n"
        );

        var run = await RunAsync();

        Assert.Contains(@"a\u001b[2J\ncritical.yaml is in the manifest directory", run.Output, StringComparison.Ordinal);
        Assert.Contains("checks on first, a node of kubeadm: critical ", run.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Doctor_DamagedEncryptionConfiguration_IsNotCheckedAndNotQuoted()
    {
        _files.WriteEncryption("[{secret: hunter2");

        var run = await RunAsync();

        Assert.Matches("unchecked +encryption: .*encryption.yaml: .*line", run.Output);
        Assert.DoesNotContain("hunter2", run.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("user", "not running as root")]
    [InlineData("bare", "no manifest and no certificate")]
    [InlineData("worker", "w1 is a worker")]
    [InlineData("typo", "backups")]
    public async Task Doctor_WrongMachineOrCheck_IsBadInput(string machine, string why)
    {
        using var node = new TemporaryNode();
        if (machine == "worker")
            new NodeIdentity("w1", "10.0.0.1", NodeRole.Worker, Guid.Empty, "lb.invalid:6443").Save(node.Paths);

        var host = new FakeHost { IsRoot = machine != "user" };
        var run = await CommandRun.OfAsync(node, host, "doctor", "--ignore", machine == "typo" ? "backups" : "backup");

        Assert.Equal((2, ""), (run.ExitCode, run.Output));
        Assert.Contains(why, run.Error, StringComparison.Ordinal);
    }

    private static string Answer(string path) =>
        path.Split('?')[0] switch
        {
            "/version" => """{"gitVersion": "v1.34.3"}""",
            "/api/v1/nodes" =>
                """{"metadata": {}, "items": [{"metadata": {"name": "w1"}, "status": {"nodeInfo": {"kubeletVersion": "v1.35.0"}}}]}""",
            "/metrics" => """
                apiserver_requested_deprecated_apis{group="",removed_release="",resource="endpoints",subresource="",version="v1"} 1
                apiserver_requested_deprecated_apis{group="example.k8s.io",removed_release="1.35",resource="things",subresource="",version="v1beta1"} 1
                """,
            _ => new JsonObject { ["items"] = new JsonArray(Scheduler(1), Scheduler(2), Scheduler(3, isMirror: false)) }.ToJsonString(),
        };

    private static JsonObject Scheduler(int number, bool isMirror = true)
    {
        var pod = KubeadmFolder.Pod("kube-scheduler", $"--v={number}");
        pod["spec"]!["nodeName"] = $"cp{number}";
        pod["metadata"]!["annotations"] = new JsonObject { [isMirror ? "kubernetes.io/config.mirror" : "other"] = "x" };
        return pod;
    }

    private Task<CommandRun> RunAsync(params string[] arguments) => CommandRun.OfAsync(_files.Node, ["doctor", .. arguments]);

    private string[] Files() =>
        [
            .. Directory
                .EnumerateFileSystemEntries(_files.Paths.Root, "*", SearchOption.AllDirectories)
                .Select(path => $"{path} {File.GetLastWriteTimeUtc(path).Ticks}")
                .Order(StringComparer.Ordinal),
        ];
}
