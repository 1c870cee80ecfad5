using System.Net;
using System.Security.Cryptography;
using Cpctl.Agent.Scraping;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;
using Cpctl.Pki.Credentials;
using Cpctl.Pki.Signers;
using Cpctl.TestSupport;

namespace Cpctl.Agent.Tests.Scraping;

/// <summary>The agent of cp1 reads from the agent of cp2, over real TLS on a loopback port.</summary>
[Trait("Category", "Unit")]
public sealed class BackupFileServerTests : IDisposable
{
    private const string Bundle = "cpctl-20260101T000000Z-cp2.tar.age";

    private readonly CertifiedNode _reader = new();
    private readonly NodePaths _server;
    private readonly ControlPlane _cluster;
    private readonly byte[] _content = RandomNumberGenerator.GetBytes(3 << 20);

    public BackupFileServerTests()
    {
        _server = new NodePaths(_reader.Paths.At("cp2"));
        var node = new NodeIdentity("cp2", "127.0.0.1", NodeRole.ControlPlane, TestSpecs.Node.ClusterId, TestSpecs.Node.Endpoint);
        NodeCredentials.EnsureControlPlane(
            _reader.Signers,
            PkiSettings.From(TestSpecs.Spec(), node.Endpoint),
            node,
            _server,
            TimeProvider.System,
            _ => false
        );
        var directory = Directory.CreateDirectory(_server.At("backups")).FullName;
        File.WriteAllBytes(Path.Combine(directory, Bundle), _content);
        File.WriteAllText(Path.Combine(directory, "notes"), "not a backup");
        _cluster = new ControlPlane
        {
            Spec = new() { Backup = new() { Destination = new() { Directory = directory } } },
            Status = new() { Etcd = new() { Members = [new() { Name = "cp1" }, new() { Name = "cp2" }] } },
        };
    }

    public void Dispose() => _reader.Dispose();

    [Fact]
    public async Task Read_ByAMember_GetsTheWholeFile() => Assert.Equal(_content, await ReadAsync(Bundle));

    [Theory]
    [InlineData("cpctl-missing.tar.age")]
    [InlineData("notes")]
    [InlineData("cpctl-folder/file")]
    public async Task Read_NoBundleOfTheDirectory_IsNotFound(string name) =>
        Assert.Contains("404", await FailureAsync(name), StringComparison.Ordinal);

    [Fact]
    public async Task Read_ByARemovedNode_IsRefused()
    {
        _cluster.Status!.Etcd!.Members = [new() { Name = "cp2" }];

        Assert.Contains("403", await FailureAsync(Bundle), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Read_WithACertificateThatIsNoAgents_IsRefused()
    {
        foreach (var extension in new[] { "crt", "key" })
        {
            var pki = _reader.Paths.PkiDirectory;
            File.Copy(Path.Combine(pki, $"apiserver-kubelet-client.{extension}"), Path.Combine(pki, $"agent.{extension}"), overwrite: true);
        }

        Assert.Contains("403", await FailureAsync(Bundle), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Read_ByANodeOfAnotherCluster_Fails()
    {
        using var other = new CertifiedNode();

        var error = await Assert.ThrowsAsync<IOException>(() => ReadAsync(Bundle, other.Paths));

        Assert.Contains("certificate is invalid", error.Message, StringComparison.Ordinal);
    }

    private async Task<string> FailureAsync(string name) => (await Assert.ThrowsAsync<IOException>(() => ReadAsync(name))).Message;

    private async Task<byte[]> ReadAsync(string name, NodePaths? reader = null)
    {
        using var handler = new ScrapeHandler(_server, new SimulatedReviews(), () => "", TimeProvider.System)
        {
            Bundles = new(() => _cluster),
        };
        await using var port = new ServedPort(_reader, handler.ProcessRequestAsync);
        var address = (IPEndPoint)await port.StartAsync(handler.Tls);
        using var received = new MemoryStream();
        await new BackupFileClient(reader ?? _reader.Paths, address.Port).ReadAsync(
            "127.0.0.1",
            name,
            content => content.CopyToAsync(received, Cancellation),
            Cancellation
        );
        return received.ToArray();
    }
}
