using System.Security.Cryptography.X509Certificates;
using System.Text;
using Cpctl.Api.Contract.Configuration;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Tests;
using Cpctl.Pki.Signers;

namespace Cpctl.Cli.Tests.Certs;

/// <summary>Tests `cpctl certs break-glass`, which gives access when the cluster's RBAC roles deny everybody.</summary>
[Trait("Category", "Unit")]
public sealed class BreakGlassTests : IDisposable
{
    private readonly TemporaryNode _node = new();
    private readonly SignerSet _signers = SignerSet.Create(new PkiSettings { Endpoint = "127.0.0.1:1" }, TimeProvider.System);

    public BreakGlassTests()
    {
        _signers.Save(_node.Paths);
        new NodeIdentity("cp1", "10.0.0.1", NodeRole.ControlPlane, _signers.ClusterId, "127.0.0.1:1").Save(_node.Paths);
    }

    public void Dispose() => _node.Dispose();

    [Fact]
    public async Task BreakGlass_NoApi_WritesAShortLivedCertificateOfMasters()
    {
        var file = _node.Paths.At("masters.conf");
        var run = await CommandRun.OfAsync(_node, ["certs", "break-glass", "-o", file, "--valid-for", "30m"]);

        run.AssertError(0, "no API server answered");
        Assert.Equal(FileModes.Secret, File.GetUnixFileMode(file));
        using var certificate = CertificateIn(File.ReadAllText(file));
        Assert.Contains("O=system:masters", certificate.Subject, StringComparison.Ordinal);
        Assert.Contains("CN=cpctl:break-glass:cp1", certificate.Subject, StringComparison.Ordinal);
        Assert.InRange(
            certificate.NotAfter.ToUniversalTime() - DateTime.UnixEpoch,
            TimeSpan.Zero,
            TimeProvider.System.GetUtcNow().AddMinutes(31) - DateTimeOffset.UnixEpoch
        );
        Assert.Contains("system:masters", PhaseJournal.Read(_node.Paths.BreakGlassJournal)[^1].Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task BreakGlass_DryRun_IssuesAndRecordsNothing()
    {
        var run = await CommandRun.OfAsync(_node, ["certs", "break-glass", "--dry-run"]);

        Assert.Equal((0, ""), (run.ExitCode, run.Output));
        Assert.Contains("would be issued", run.Error, StringComparison.Ordinal);
        Assert.False(File.Exists(_node.Paths.BreakGlassJournal));
    }

    [Fact]
    public async Task BreakGlass_NoFile_GoesToStandardOutputAlone()
    {
        var run = await CommandRun.OfAsync(_node, ["certs", "break-glass", "--server", "https://10.0.0.1:6443"]);

        Assert.Contains(
            "https://10.0.0.1:6443",
            (string?)Yaml.ReadAll(run.Output)[0]!["clusters"]![0]!["cluster"]!["server"],
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData("--valid-for", "25h")]
    [InlineData("--valid-for", "0s")]
    [InlineData("--valid-for", "soon")]
    [InlineData("--server", "http://10.0.0.1:6443")]
    [InlineData("--server", "10.0.0.1")]
    [InlineData("--server", "https://me:secret@10.0.0.1")]
    public async Task BreakGlass_UnfitDurationOrServer_IsRefusedAndNothingIsIssued(string option, string value)
    {
        var run = await CommandRun.OfAsync(_node, ["certs", "break-glass", option, value]);

        Assert.Equal((2, ""), (run.ExitCode, run.Output));
        Assert.Empty(PhaseJournal.Read(_node.Paths.BreakGlassJournal));
    }

    [Fact]
    public async Task BreakGlass_FileExists_IsNotOverwritten()
    {
        var file = _node.Paths.At("masters.conf");
        File.WriteAllText(file, "mine");
        var run = await CommandRun.OfAsync(_node, ["certs", "break-glass", "-o", file]);

        Assert.Equal((2, "mine"), (run.ExitCode, File.ReadAllText(file)));
    }

    [Fact]
    public async Task BreakGlass_NoAuthorityHere_SaysWhere()
    {
        using var other = new TemporaryNode();
        var run = await CommandRun.OfAsync(other, ["certs", "break-glass"]);

        run.AssertError(2, "root on a control-plane node");
    }

    private static X509Certificate2 CertificateIn(string kubeconfig) =>
        X509Certificate2.CreateFromPem(
            Encoding.UTF8.GetString(
                Convert.FromBase64String((string)Yaml.ReadAll(kubeconfig)[0]!["users"]![0]!["user"]!["client-certificate-data"]!)
            )
        );
}
