using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal.Registries;

namespace Cpctl.NodeLocal.Tests.Registries;

[Trait("Category", "Unit")]
public sealed class ContainerdRegistryConfigTests : IDisposable
{
    private const string Host = "registry.example.org:5000";

    private readonly TemporaryNode _node = new();

    private NodePaths Paths => _node.Paths;

    public void Dispose() => _node.Dispose();

    [Fact]
    public void Apply_Registry_IsWrittenOnceAndRemovedWhenNobodyNamesIt()
    {
        var registry = new RegistrySpec { Host = Host, Ca = Certificate() };

        Assert.Equal(new(true, null), Apply(registry));
        Assert.Equal(new(false, null), Apply(registry));
        Assert.Equal(registry.Ca, File.ReadAllText(In(Host, "cpctl-ca.pem")));
        Assert.Equal(RegistryHostsToml.Render(registry), File.ReadAllText(In(Host, "hosts.toml")));

        Assert.Equal(new(true, null), Apply());
        Assert.Empty(Directory.GetDirectories(Paths.RegistryHostsDirectory));
        Assert.Equal(2, Directory.GetFiles(Paths.ArchiveDirectory, $"*-{Host}-*").Length);
        Assert.Equal(new(false, null), Apply());
    }

    [Fact]
    public void Apply_RegistryWithoutItsAuthorities_HasNoneLeft()
    {
        Apply(new RegistrySpec { Host = Host, Ca = Certificate() });
        Apply(new RegistrySpec { Host = Host, Mirrors = ["https://mirror.example.org"] });

        Assert.Equal([In(Host, "hosts.toml")], Directory.GetFiles(In(Host)));
    }

    /// <summary>certificates alone are settings, too: containerd reads them as Docker does.</summary>
    [Theory]
    [InlineData("hosts.toml")]
    [InlineData("ca.crt")]
    public void Apply_FolderOfTheMachinesOwner_StaysAndIsTold(string file)
    {
        TemporaryNode.Write(In(Host, file), "own");

        var result = Apply(new RegistrySpec { Host = Host, Mirrors = ["https://mirror.example.org"] });

        Assert.False(result.IsChanged);
        Assert.StartsWith($"/etc/containerd/certs.d/{Host}: not written by cpctl", result.Problem, StringComparison.Ordinal);
        Assert.Equal([In(Host, file)], Directory.GetFiles(In(Host)));
        Apply();
        Assert.Equal("own", File.ReadAllText(In(Host, file)));
    }

    [Fact]
    public void Apply_LinkThatLeadsNowhere_BelongsToTheMachinesOwner()
    {
        Directory.CreateDirectory(In(Host));
        File.CreateSymbolicLink(In(Host, "hosts.toml"), "/no/such/hosts.toml");

        Assert.Equal(new(true, null), Apply(new RegistrySpec { Host = "other.example.org" }));
        Assert.NotNull(Apply(new RegistrySpec { Host = Host }).Problem);
        Assert.NotNull(new FileInfo(In(Host, "hosts.toml")).LinkTarget);
    }

    [Fact]
    public void Apply_FileWithoutItsMark_BelongsToTheMachinesOwner()
    {
        Apply(new RegistrySpec { Host = Host });
        var text = string.Join('\n', File.ReadLines(In(Host, "hosts.toml")).Skip(1));
        File.WriteAllText(In(Host, "hosts.toml"), text);

        Apply();

        Assert.Equal(text, File.ReadAllText(In(Host, "hosts.toml")));
    }

    /// <summary>Killed between the two files.</summary>
    [Fact]
    public void Apply_AuthoritiesAlone_AreThoseOfAnInterruptedRun()
    {
        TemporaryNode.Write(In(Host, "cpctl-ca.pem"), "old");

        Assert.Equal(new(true, null), Apply(new RegistrySpec { Host = Host }));
        Assert.True(File.Exists(In(Host, "hosts.toml")));
    }

    /// <summary>The API server checks the schema only.</summary>
    [Fact]
    public void Apply_RegistriesThatBreakARule_ChangeNothing()
    {
        Apply(new RegistrySpec { Host = Host });

        var result = Apply(new RegistrySpec { Host = "../kubernetes", Ca = "PEM" });

        Assert.Contains("is not a registry", result.Problem, StringComparison.Ordinal);
        Assert.Equal([In(Host)], Directory.GetDirectories(Paths.RegistryHostsDirectory));
    }

    private RegistryHostsResult Apply(params RegistrySpec[] wanted) =>
        new ContainerdRegistryConfig(Paths, TimeProvider.System).Apply(wanted);

    private string In(string host, string file = "") =>
        Path.TrimEndingDirectorySeparator(Path.Combine(Paths.RegistryHostsDirectory, host, file));

    private static string Certificate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=ca", key, HashAlgorithmName.SHA256);
        using var certificate = request.CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(100));
        return certificate.ExportCertificatePem();
    }
}
