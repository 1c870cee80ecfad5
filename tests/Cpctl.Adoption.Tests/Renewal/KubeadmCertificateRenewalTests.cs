using System.Security.Cryptography.X509Certificates;
using Cpctl.Adoption.Doctor;
using Cpctl.Adoption.Renewal;
using Cpctl.Api.Contract;
using Cpctl.Bootstrap.Kubeadm;
using Cpctl.NodeLocal.Host;
using Cpctl.NodeLocal.Tests.Host;
using Cpctl.TestSupport;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Adoption.Tests.Renewal;

[Trait("Category", "Unit")]
public sealed class KubeadmCertificateRenewalTests : IDisposable
{
    private readonly KubeadmFolder _files = new(ReportedCluster.Now);

    private NodeServices Services => new(new FakeTimeProvider(ReportedCluster.Now), new FakeHost(), _files.Paths);

    private string Server => _files.Paths.At($"{KubeadmFolder.Pki}/apiserver.crt");

    public void Dispose() => _files.Dispose();

    [Fact]
    public void Plan_ExpiredLeaves_AreValidAgainWithTheirSubjectsExtensionsAndKeys()
    {
        _files.WriteLeaf("apiserver", "ca", -1);
        _files.WriteLeaf("etcd/peer", "etcd/ca", 30);
        _files.WriteKubeconfig("admin", -1);
        _files.WriteRotatedKubelet(-1);
        var before = Identity();

        var plan = Plan();
        foreach (var (path, text) in plan.Files)
            File.WriteAllText(path, text);

        Assert.Equal(
            ["apiserver.crt", "admin.conf", "kubelet-client-current.pem", "peer.crt"],
            plan.Files.Keys.Select(one => Path.GetFileName(one))
        );
        Assert.Empty(DoctorLocalNode.Read(Services).InspectCertificates(ReportedCluster.Now).SelectMany(file => file.Inspection.Defects));
        Assert.Equal(before, Identity());
        Assert.Empty(Plan().Files);
    }

    [Fact]
    public void Plan_ValidCertificateThatTheKubeletRotates_IsLeftToIt()
    {
        _files.WriteRotatedKubelet(30);

        Assert.Empty(Plan().Files);
    }

    [Fact]
    public async Task DryRun_NamesTheFileAndChangesNothing()
    {
        _files.WriteLeaf("apiserver", "ca", -1);
        await using var output = new StringWriter();

        await new KubeadmCertificateRenewal(Services, output, TextWriter.Null) { IsDryRun = true }.RunAsync(null, null, Cancellation);

        Assert.Equal($"cp1 would renew {Server}\n", output.ToString());
        Assert.Equal([Server], Plan().Files.Keys);
    }

    [Theory]
    [InlineData(null, null, ExitCode.Refused)]
    [InlineData("cp2", null, ExitCode.BadInput)]
    [InlineData(null, "ca", ExitCode.BadInput)]
    public async Task Run_WithoutTheKeyTheNodeOrTheName_IsRefused(string? node, string? name, ExitCode code)
    {
        _files.WriteLeaf("apiserver", "ca", -1);
        File.Delete(_files.Paths.At($"{KubeadmFolder.Pki}/ca.key"));
        var renewal = new KubeadmCertificateRenewal(Services, TextWriter.Null, TextWriter.Null) { IsDryRun = true };

        var error = await Assert.ThrowsAsync<CpctlException>(() => renewal.RunAsync(node, name, Cancellation));

        Assert.Equal(code, error.Code);
    }

    private KubeadmCertificateRenewalPlan Plan() =>
        KubeadmCertificateRenewalPlan.Of(KubeadmNode.Read(_files.Paths, new FakeHost()), null, ReportedCluster.Now);

    private string Identity()
    {
        using var leaf = X509Certificate2.CreateFromPem(File.ReadAllText(Server));
        return $"{leaf.Subject} {leaf.GetPublicKeyString()} {Convert.ToHexString([.. leaf.Extensions.SelectMany(one => one.RawData)])}";
    }
}
