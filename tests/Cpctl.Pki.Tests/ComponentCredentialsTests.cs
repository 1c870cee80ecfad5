using System.Security.Cryptography.X509Certificates;
using Cpctl.NodeLocal;
using Cpctl.Pki.Credentials;

namespace Cpctl.Pki.Tests;

/// <summary>What each component sees of a node's keys, after a node's credentials were written as everywhere.</summary>
[Trait("Category", "Unit")]
public sealed class ComponentCredentialsTests : IDisposable
{
    private readonly TestNode _node = new();

    public void Dispose() => _node.Dispose();

    public static TheoryData<string, string> Seen =>
        new()
        {
            { "etcd", "pki/etcd/ca.crt pki/etcd/peer.crt pki/etcd/peer.key pki/etcd/server.crt pki/etcd/server.key" },
            {
                "kube-apiserver",
                "pki/apiserver-etcd-client.crt pki/apiserver-etcd-client.key pki/apiserver-kubelet-client.crt pki/apiserver-kubelet-client.key pki/apiserver.crt pki/apiserver.key "
                    + "pki/ca.crt pki/etcd/ca.crt pki/front-proxy-ca.crt pki/front-proxy-client.crt pki/front-proxy-client.key pki/sa.key pki/sa.pub"
            },
            {
                "kube-controller-manager",
                "controller-manager.conf pki/ca.crt pki/cluster-ca.crt pki/cluster-ca.key pki/controller-manager.crt pki/controller-manager.key pki/front-proxy-ca.crt pki/sa.key"
            },
            { "kube-scheduler", "pki/ca.crt pki/front-proxy-ca.crt pki/scheduler.crt pki/scheduler.key scheduler.conf" },
            {
                "cpctl-operator",
                "operator.conf pki/ca.crt pki/etcd/ca.crt pki/etcd/operator-client.crt pki/etcd/operator-client.key pki/operator.crt pki/operator.key"
            },
        };

    [Theory]
    [MemberData(nameof(Seen))]
    public void Ensure_EachComponent_HasWhatItReadsAndNothingElse(string component, string files)
    {
        _node.Ensure();

        var current = Path.Combine(_node.Paths.Credentials(component), "..data");
        Assert.Equal(
            files.Split(' '),
            Directory
                .EnumerateFiles(current, "*", SearchOption.AllDirectories)
                .Select(file => Path.GetRelativePath(current, file))
                .Order(StringComparer.Ordinal)
        );
        Assert.All(files.Split(' '), file => Assert.True(File.Exists(Path.Combine(_node.Paths.Credentials(component), file)), file));
        Assert.Equal(FileModes.SecretDirectory, File.GetUnixFileMode(_node.Paths.CredentialsDirectory));
    }

    [Fact]
    public void Ensure_ALeafIsIssuedAnew_ReachesItsComponentsAsAWholeAndNoOthers()
    {
        _node.Ensure();
        var (apiServer, scheduler) = (Version("kube-apiserver"), Version("kube-scheduler"));
        File.Delete(_node.PkiFile("scheduler.key"));

        var outcome = _node.Ensure();

        Assert.Contains(_node.Paths.Credentials("kube-scheduler"), outcome.Written);
        Assert.Equal(apiServer, Version("kube-apiserver"));
        Assert.NotEqual(scheduler, Version("kube-scheduler"));
        var seen = _node.Paths.Credentials("kube-scheduler");
        using var pair = X509Certificate2.CreateFromPemFile(
            Path.Combine(seen, "pki/scheduler.crt"),
            Path.Combine(seen, "pki/scheduler.key")
        );
        Assert.True(pair.HasPrivateKey);
        Assert.Single(Directory.EnumerateDirectories(seen, "..*"), directory => new DirectoryInfo(directory).LinkTarget is null);
    }

    [Theory]
    [InlineData("changed")]
    [InlineData("deleted")]
    [InlineData("added")]
    [InlineData("exposed")]
    [InlineData("half")]
    public void Ensure_SomebodyTouchedWhatAComponentSees_IsPutRight(string damage)
    {
        _node.Ensure();
        var directory = _node.Paths.Credentials("kube-scheduler");
        var key = Path.Combine(directory, "pki/scheduler.key");
        switch (damage)
        {
            case "changed":
                File.WriteAllText(key, "nothing");
                break;
            case "deleted":
                File.Delete(key);
                break;
            case "added":
                File.Copy(_node.PkiFile("apiserver.key"), Path.Combine(directory, "pki/apiserver.key"));
                break;
            case "exposed":
                File.SetUnixFileMode(key, FileModes.Public);
                break;
            case "half":
                File.Delete(Path.Combine(directory, "pki"));
                break; // killed before the link was created
        }

        Assert.True(_node.Ensure().Changed);

        Assert.Equal(File.ReadAllText(_node.PkiFile("scheduler.key")), File.ReadAllText(key));
        Assert.False(File.Exists(Path.Combine(directory, "pki/apiserver.key")));
        Assert.Equal(FileModes.Secret, File.GetUnixFileMode(key));
        Assert.False(_node.Ensure().Changed);
    }

    /// <summary>Users cannot be changed without root; then there is nothing to see.</summary>
    [Fact]
    public async Task Ensure_FilesOfAComponent_BelongToItsUser()
    {
        _node.Ensure();

        var expected = Environment.IsPrivilegedProcess
            ? $"{ComponentUserIds.Scheduler}:{ComponentUserIds.Scheduler}"
            : await OwnerOfAsync(_node.Paths.Root);
        foreach (var path in new[] { "", "pki/", "pki/scheduler.key", "scheduler.conf" })
            Assert.Equal(expected, await OwnerOfAsync(Path.Combine(_node.Paths.Credentials("kube-scheduler"), path)));
    }

    private string? Version(string component) => new DirectoryInfo(Path.Combine(_node.Paths.Credentials(component), "..data")).LinkTarget;

    private static async Task<string> OwnerOfAsync(string path)
    {
        var stat = await ProgramRunResult.RunAsync("stat", ["-L", "-c", "%u:%g", path], TestContext.Current.CancellationToken);
        Assert.True(stat.ExitCode == 0, stat.Error);
        return stat.Output.Trim();
    }
}
