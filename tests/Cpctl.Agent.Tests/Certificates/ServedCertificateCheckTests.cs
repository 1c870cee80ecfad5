using Cpctl.Agent.Certificates;
using Cpctl.Agent.Tests.Simulated;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Agent.Tests.Certificates;

[Trait("Category", "Unit")]
public sealed class ServedCertificateCheckTests : IDisposable
{
    private readonly NodePaths _paths = new(TemporaryFolder.Create().FullName);
    private readonly FakeTimeProvider _time = new();
    private readonly Dictionary<string, string> _shown = [];
    private readonly SimulatedPreparation _files = new();
    private readonly ServedCertificateCheck _sut;

    public ServedCertificateCheckTests() => _sut = new ServedCertificateCheck(_files, FingerprintAsync, _paths, _time, NullLogger.Instance);

    private bool KubeletIsRestarted => File.Exists(_paths.KubeletRestartFile);

    public void Dispose() => Directory.Delete(_paths.Root, recursive: true);

    [Fact]
    public async Task Renew_ServersShowOldNewOrNothing_IsReportedSo()
    {
        _files.Certificates = [Of("apiserver", "new"), Of("etcd/peer", "new"), Of("etcd/server", "new"), Of("scheduler", "new")];
        _shown["apiserver"] = "old";
        _shown["etcd/peer"] = "new";

        await CheckAsync(0);

        Assert.Equal([false, true, null, null], _sut.Certificates.Select(certificate => certificate.Served));
        Assert.False(KubeletIsRestarted);
    }

    [Fact]
    public async Task Renew_KubeletKeepsTheOldOne_IsRestartedWhenItHadItsTime()
    {
        _files.Certificates = [Of("kubelet", "new")];
        _shown["kubelet"] = "old";

        await CheckAsync(0);
        await CheckAsync(10);
        Assert.False(KubeletIsRestarted);
        await CheckAsync(10);
        Assert.True(KubeletIsRestarted);

        // The restart did not help, so the next one waits longer.
        File.Delete(_paths.KubeletRestartFile);
        await CheckAsync(10);
        await CheckAsync(170);
        Assert.False(KubeletIsRestarted);
        await CheckAsync(10);
        Assert.True(KubeletIsRestarted);
    }

    [Fact]
    public async Task Renew_KubeletReadsItByItself_IsLeftAlone()
    {
        _files.Certificates = [Of("kubelet", "new")];
        _shown["kubelet"] = "old";
        await CheckAsync(0);
        _shown["kubelet"] = "new";
        await CheckAsync(60);
        _files.Certificates = [Of("kubelet", "newer")];
        await CheckAsync(60);
        await CheckAsync(10);

        Assert.False(KubeletIsRestarted);
    }

    [Fact]
    public async Task Renew_KubeletDoesNotAnswer_IsLeftAlone()
    {
        _files.Certificates = [Of("kubelet", "new")];
        for (var minute = 0; minute < 5; minute++)
            await CheckAsync(60);

        Assert.False(KubeletIsRestarted);
    }

    private Task<string?> FingerprintAsync(string name, CancellationToken cancellationToken) =>
        Task.FromResult(_shown.GetValueOrDefault(name));

    private Task CheckAsync(int afterSeconds)
    {
        _time.Advance(TimeSpan.FromSeconds(afterSeconds));
        return _sut.RenewCertificatesAsync(asked: null, TestContext.Current.CancellationToken);
    }

    private static CertificateStatus Of(string name, string fingerprint) => new() { Name = name, Fingerprint = fingerprint };
}
