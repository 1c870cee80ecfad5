using Cpctl.Api.Contract;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Tests.Host;
using Cpctl.Recovery.Age;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Drills;
using Cpctl.Recovery.Tests.Bundles;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cpctl.Recovery.Tests.Drills;

/// <summary>However a test restore ends, it leaves the node unchanged.</summary>
[Trait("Category", "Unit")]
public sealed class DrillTests : IDisposable
{
    private readonly NodePaths _paths = new(TemporaryFolder.Create().FullName);
    private readonly FakeCri _cri = new() { Pods = { "etcd", "drill-etcd", "drill-kube-apiserver" } };

    public DrillTests()
    {
        foreach (var pod in _cri.Pods)
            _cri.Containers[pod] = ("kube-system", pod);
        Left("drill-etcd-0a1b2c3d");
        Left("drill-kube-apiserver-0a1b2c3d");
        AtomicFile.Write(_paths.Manifest("etcd-r3"), "kind: Pod\n", FileModes.Secret);
        AtomicFile.Write(Path.Combine(_paths.DrillDirectory, "etcd/member/snap/db"), "half", FileModes.Secret);
    }

    public void Dispose() => Directory.Delete(_paths.Root, recursive: true);

    [Fact]
    public async Task Clear_AKilledDrillIsLeft_ItGoesAndNothingElse()
    {
        Assert.True(await Drill().ClearAsync(Cancellation));

        OnlyTheNodesOwnIsThere();
        Assert.False(await Drill().ClearAsync(Cancellation));
    }

    [Fact]
    public async Task Clear_OneIsUnderWay_IsLeftAlone()
    {
        using var other = FileLock.TryAcquire(_paths.DrillLock);

        Assert.False(await Drill().ClearAsync(Cancellation));

        Assert.True(Directory.Exists(_paths.DrillDirectory));
        Assert.Equal(3, _cri.Pods.Count);
    }

    [Fact]
    public async Task Clear_AnOpenBackupWasKilledBesideARunningDrill_OnlyItsLeftoversGo()
    {
        using var other = FileLock.TryAcquire(_paths.DrillLock);
        Left("drill-open-etcd-0a1b2c3d");
        AtomicFile.Write(Path.Combine(_paths.OpenBackupDirectory, "access/kubeconfig"), "token", FileModes.Secret);

        Assert.True(await Drill().ClearAsync(Cancellation));

        Assert.False(Path.Exists(_paths.OpenBackupDirectory) || Path.Exists(_paths.Manifest("drill-open-etcd-0a1b2c3d")));
        Assert.True(Path.Exists(_paths.DrillDirectory) && Path.Exists(_paths.Manifest("drill-etcd-0a1b2c3d")));
        Assert.Equal(3, _cri.Pods.Count);
    }

    [Fact]
    public async Task Run_OneIsUnderWay_IsRefused()
    {
        using var bundle = await OpenAsync();
        using var other = FileLock.TryAcquire(_paths.DrillLock);

        Assert.Equal(
            ExitCode.Refused,
            (await Assert.ThrowsAsync<CpctlException>(() => Drill().RunAsync(bundle, _ => { }, Cancellation))).Code
        );
    }

    [Fact]
    public async Task Run_TheBundleIsOfNoCluster_FailsAndLeavesNothing()
    {
        using var bundle = await OpenAsync();

        var error = await Assert.ThrowsAsync<CpctlException>(() => Drill().RunAsync(bundle, _ => { }, Cancellation));

        Assert.Equal(ExitCode.Failed, error.Code);
        Assert.Contains("there is no ControlPlane object in it", error.Why, StringComparison.Ordinal);
        OnlyTheNodesOwnIsThere();
    }

    private static async Task<OpenedBundle> OpenAsync()
    {
        using var sample = new SampleBundle();
        var file = sample.At("bundle.tar");
        await File.WriteAllBytesAsync(file, await sample.BuildAsync(), Cancellation);
        return await OpenedBundle.OpenAsync(file, Array.Empty<AgeIdentity>(), Cancellation);
    }

    private void OnlyTheNodesOwnIsThere()
    {
        Assert.False(Directory.Exists(_paths.DrillDirectory));
        Assert.Equal([_paths.Manifest("etcd-r3")], Directory.EnumerateFiles(_paths.ManifestsDirectory));
        Assert.Equal(["etcd"], _cri.Pods);
    }

    private void Left(string pod) => AtomicFile.Write(_paths.Manifest(pod), "kind: Pod\n", FileModes.Secret);

    private Drill Drill() => new(_paths, ("cp1", "10.0.0.1"), _cri, TimeProvider.System, NullLogger.Instance);
}
