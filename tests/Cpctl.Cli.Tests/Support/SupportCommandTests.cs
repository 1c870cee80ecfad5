using System.Formats.Tar;
using System.IO.Compression;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Tests;

namespace Cpctl.Cli.Tests.Support;

/// <summary>Tests `cpctl support` on a node where nothing runs and only files remain.</summary>
[Trait("Category", "Unit")]
public sealed class SupportCommandTests : IDisposable
{
    private readonly TemporaryNode _node = new();

    private string Target => _node.Paths.At("tmp/problem.tar.gz");

    public void Dispose() => _node.Dispose();

    [Fact]
    public async Task Support_NothingRuns_HasTheFilesAndSaysWhatIsMissing()
    {
        Prepare();

        var run = await RunAsync("-o", Target);

        Assert.Equal(1, run.ExitCode);
        Assert.Equal($"{Target}\n", run.Output);
        Assert.Contains("nodes/cp1/agent.json", run.Error, StringComparison.Ordinal);
        Assert.Equal(FileModes.Secret, File.GetUnixFileMode(Target));
        var entries = Read(Target);
        Assert.Contains("kind: Pod", entries["nodes/cp1/files/etc/kubernetes/manifests/etcd-r1.yaml"], StringComparison.Ordinal);
        Assert.Contains("panic", entries["nodes/cp1/files/var/log/pods/kube-system_etcd-r1-cp1_1/etcd/0.log"], StringComparison.Ordinal);
        Assert.Contains("server.key", entries["nodes/cp1/listing.txt"], StringComparison.Ordinal);
        Assert.Contains("cluster and other nodes: ", entries["index.txt"], StringComparison.Ordinal);
        Assert.DoesNotContain(entries.Keys, path =>
            path.Contains("default_", StringComparison.Ordinal)
            || path.EndsWith(".key", StringComparison.Ordinal)
            || path.Contains("admin.conf", StringComparison.Ordinal)
        );
        Assert.All(entries.Values, text => Assert.DoesNotContain("AbCdEfGhIjKlMnOpQrStUvWx", text, StringComparison.Ordinal));
    }

    /// <summary>What somebody gives a component of his own: its file, its variables, and the revision that has both.</summary>
    [Fact]
    public async Task Support_ComponentHasFilesAndVariablesOfAPerson_HoldsNoValue()
    {
        Prepare();
        const string Manifest = "spec:\n  containers:\n  - env:\n    - name: MODE\n      value: plain words\n";
        TemporaryNode.Write(_node.Paths.At("var/lib/cpctl/config/kube-apiserver-r1/files/webhook.yaml"), "plain words\n");
        TemporaryNode.Write(Path.Combine(_node.Paths.Revision(1), "revision.json"), "{\"text\":\"plain words\"}");
        TemporaryNode.Write(
            Path.Combine(_node.Paths.Revision(1), "var/lib/cpctl/config/kube-apiserver-r1/files/webhook.yaml"),
            "plain words\n"
        );
        TemporaryNode.Write(Path.Combine(_node.Paths.Revision(1), "etc/kubernetes/manifests/kube-apiserver-r1.yaml"), Manifest);

        await RunAsync("-o", Target, "--this-node");

        var entries = Read(Target);
        Assert.Contains(
            "MODE",
            entries["nodes/cp1/files/var/lib/cpctl/revisions/1/etc/kubernetes/manifests/kube-apiserver-r1.yaml"],
            StringComparison.Ordinal
        );
        Assert.All(entries.Values, text => Assert.DoesNotContain("plain words", text, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Support_LongLog_HasItsEnd()
    {
        Prepare();
        TemporaryNode.Write(Log, string.Concat(Enumerable.Repeat("first\n", 300_000)) + "last words\n");

        await RunAsync("-o", Target, "--log-megabytes", "1", "--this-node");

        var log = Read(Target)["nodes/cp1/files/var/log/pods/kube-system_etcd-r1-cp1_1/etcd/0.log"];
        Assert.EndsWith("last words\n", log, StringComparison.Ordinal);
        Assert.StartsWith("(751435 earlier bytes are omitted)\nfirst\n", log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Support_FileIsThere_IsRefused()
    {
        TemporaryNode.Write(Target, "precious");

        Assert.Equal(3, (await RunAsync("-o", Target)).ExitCode);
        Assert.Equal("precious", await File.ReadAllTextAsync(Target, TestContext.Current.CancellationToken));
    }

    [Fact]
    public async Task Support_NoNodeAndNoCluster_SaysWhatToDoAndLeavesNothing()
    {
        var run = await RunAsync("-o", Target);

        run.AssertError(4, "--kubeconfig");
        Assert.False(File.Exists(Target));
    }

    [Fact]
    public async Task Support_ForeignManifest_KeepsNoValueOfItsEnvironment()
    {
        Prepare();
        TemporaryNode.Write(
            _node.Paths.Manifest("foreign"),
            "kind: Pod\nspec:\n  containers:\n  - name: x\n    env:\n    - {name: MODE, value: plain words}\n    - name: FROM\n      valueFrom: {secretKeyRef: {name: a, key: b}}\n"
        );
        TemporaryNode.Write(_node.Paths.Manifest("broken"), "env: [ {name: MODE, value: plain words");

        var run = await RunAsync("-o", Target, "--this-node");

        var entries = Read(Target);
        Assert.All(entries.Values, text => Assert.DoesNotContain("plain words", text, StringComparison.Ordinal));
        Assert.Contains("MODE", entries["nodes/cp1/files/etc/kubernetes/manifests/foreign.yaml"], StringComparison.Ordinal);
        Assert.Contains("secretKeyRef", entries["nodes/cp1/files/etc/kubernetes/manifests/foreign.yaml"], StringComparison.Ordinal);
        Assert.Contains("manifests/broken.yaml", run.Error, StringComparison.Ordinal);
    }

    private string Log => _node.Paths.At("var/log/pods/kube-system_etcd-r1-cp1_1/etcd/0.log");

    private void Prepare()
    {
        Directory.CreateDirectory(_node.Paths.At("tmp"));
        new NodeIdentity("cp1", "127.0.0.1", NodeRole.ControlPlane, Guid.NewGuid(), "127.0.0.1:6443").Save(_node.Paths);
        TemporaryNode.Write(_node.Paths.Manifest("etcd-r1"), "kind: Pod\n");
        TemporaryNode.Write(Log, "panic: key AbCdEfGhIjKlMnOpQrStUvWx\n");
        TemporaryNode.Write(_node.Paths.At("var/log/pods/default_web_2/web/0.log"), "a user's\n");
        TemporaryNode.Write(_node.Paths.AdminKubeconfig, "users: AbCdEfGhIjKlMnOpQrStUvWx\n");
        TemporaryNode.Write(
            _node.Paths.At("etc/kubernetes/pki/etcd/server.key"),
            "-----BEGIN PRIVATE KEY-----\nAbCdEfGhIjKlMnOpQrStUvWx\n-----END PRIVATE KEY-----\n"
        );
    }

    private static Dictionary<string, string> Read(string file)
    {
        using var tar = new TarReader(new GZipStream(File.OpenRead(file), CompressionMode.Decompress));
        var entries = new Dictionary<string, string>();
        while (tar.GetNextEntry() is { } entry)
        {
            using var reader = new StreamReader(entry.DataStream ?? Stream.Null);
            entries.Add(entry.Name, reader.ReadToEnd());
        }

        return entries;
    }

    private Task<CommandRun> RunAsync(params string[] arguments) => CommandRun.OfAsync(_node, ["support", .. arguments]);
}
