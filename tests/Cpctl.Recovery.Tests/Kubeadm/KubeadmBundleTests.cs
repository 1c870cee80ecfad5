using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Observation;
using Cpctl.Etcd.Restoration;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Creation;
using Cpctl.Recovery.Drills;
using Cpctl.Recovery.Reading;
using Cpctl.Recovery.Restore;
using Cpctl.Recovery.Restore.Foreign;
using Cpctl.Recovery.Tests.PointsInTime;

namespace Cpctl.Recovery.Tests.Kubeadm;

[Trait("Category", "Unit")]
public sealed class KubeadmBundleTests : IDisposable
{
    private readonly StoredKubeadmNode _node = new();

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Bundle_StoredOrMadeNow_GivesARestoreAndADrillAllTheyNeed(bool isStored)
    {
        var file = isStored ? _node.Bundle : (await MakeAsync()).File;

        using var bundle = await BackupFileOpener.OpenAsync(file, [], Cancellation);
        var kubeadm = KubeadmBundle.TryRead(bundle, SpecPatch.Read("spec: {kubelet: {maxPods: 77}}", "patch.yaml"))!;
        using var snapshot = await ExternalClusterSnapshot.OfBundleAsync(file, bundle, kubeadm, Cancellation);
        snapshot.Build(
            new("192.0.2.1:6443", "cpctl:test", 0, 1),
            _node.Paths.EtcdDataDirectory,
            new RestoredMember("new", "https://192.0.2.1:2380", "token"),
            Cancellation
        );

        Assert.Equal((2, true), (bundle.Report.Manifest.FormatVersion, bundle.Origin.IsSignedByItsOwn));
        Assert.Equal(("v1.34.3", "2h"), (kubeadm.ControlPlane.Spec.Version, kubeadm.ControlPlane.Spec.ApiServer.EventTTL));
        Assert.Equal(["api.example.org", "172.28.0.150"], kubeadm.ControlPlane.Spec.CertSANs);
        Assert.Collection(
            snapshot.Notes,
            note => Assert.StartsWith("Changed by the patch: spec.kubelet.maxPods", note, StringComparison.Ordinal),
            note => Assert.StartsWith("Left out: the endpoint 172.28.0.150:6443", note, StringComparison.Ordinal),
            note => Assert.StartsWith("Left out: --token-auth-file", note, StringComparison.Ordinal)
        );
        Assert.Equal(["k1"], snapshot.Facts.ControlPlaneNodes.Select(node => node.Name));
        Assert.Equal("key1", Assert.Single(bundle.Signers.Encryption.Retired).Name);
        Assert.True(File.Exists(Path.Combine(_node.Paths.EtcdDataDirectory, "member/snap/db")));
        Assert.Contains(DrillExpectedData.Read(bundle, Cancellation).Secrets, secret => secret is { Namespace: "shop", Name: "password" });

        // The restore stores ConfigMaps decrypted, and the operator encrypts them again only if the key does not cover them yet.
        Assert.Empty(bundle.Signers.Encryption.Active.Resources);
    }

    [Theory]
    [InlineData("spec: {networking: {podSubnet: 10.9.0.0/16}}", "that of the old cluster is 10.244.0.0/16")]
    [InlineData("spec: {version: v1.33.1}", "the old cluster had v1.34.3")]
    [InlineData("spec: {etcd: {quota: 1}}", "spec.etcd.quota")]
    public async Task Restore_PatchThatDoesNotFit_IsRefused(string patch, string why)
    {
        using var bundle = await BackupFileOpener.OpenAsync(_node.Bundle, [], Cancellation);

        var refused = await Assert.ThrowsAsync<CpctlException>(() =>
            ExternalClusterSnapshot.OfBundleAsync(
                _node.Bundle,
                bundle,
                KubeadmBundle.TryRead(bundle, SpecPatch.Read(patch, "patch.yaml"))!,
                Cancellation
            )
        );

        Assert.Equal(ExitCode.BadInput, refused.Code);
        Assert.Contains(why, refused.Why, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Open_ForARunningCluster_SaysWhereItBelongs()
    {
        var refused = await Assert.ThrowsAsync<CpctlException>(() =>
            OpenedBackup.OpenAsync(StoredChain.Access, new(_node.Bundle, null, []), Cancellation)
        );

        Assert.Equal((ExitCode.BadInput, "it is a bundle of a cluster of kubeadm"), (refused.Code, refused.Why));
    }

    [Fact]
    public async Task Make_KeyOfTheSecretsIsGone_KeepsTheBundleAndNamesTheObstacle()
    {
        _node.SetFlags("kube-apiserver", "--encryption-provider-config=");

        var (file, backup) = await MakeAsync();

        Assert.Contains("k8s:enc:aescbc:v1:key1:", Assert.Single(backup.Obstacles), StringComparison.Ordinal);
        Assert.True((await BackupFileReader.ReadBundleAsync(file, [], Cancellation)).IsGood);
    }

    [Fact]
    public async Task Make_WithoutAdminConfAndBesideOldCopies_HoldsOnlyTheLiveFiles()
    {
        File.Delete(_node.Paths.AdminKubeconfig);
        File.Delete(_node.Paths.KubeletKubeconfig);
        _node.Write("/etc/kubernetes/tmp/kubeadm-backup-etcd/db", "old");
        File.CreateSymbolicLink(_node.Paths.At("/etc/kubernetes/dangling"), "nowhere");

        var (file, backup) = await MakeAsync();

        var paths = (await BackupFileReader.ReadBundleAsync(file, [], Cancellation)).Manifest.Files.Select(one => one.Path).ToList();
        Assert.Empty(backup.Obstacles);
        Assert.Contains("kubeadm/etc/kubernetes/pki/tokens.csv", paths);
        Assert.DoesNotContain(paths, path => path.Contains("tmp", StringComparison.Ordinal));
        Assert.Empty(Directory.EnumerateFiles(_node.Paths.BackupDirectory));
    }

    [Fact]
    public async Task Make_WithEtcdOnOtherMachinesAndWithoutItsKey_CanBeRestored()
    {
        File.Delete(_node.Paths.Manifest("etcd"));
        File.Delete(Path.Combine(_node.Paths.PkiDirectory, "etcd/ca.key"));
        _node.SetFlags("kube-apiserver", "--etcd-servers=https://10.0.0.5:2379");

        var (file, backup) = await MakeAsync();

        using var bundle = await BackupFileOpener.OpenAsync(file, [], Cancellation);
        Assert.Empty(backup.Obstacles);
        Assert.Contains("the settings of etcd: it runs on other machines", backup.LeftOut);
        Assert.Equal("3.5.30-0", DrillExpectedData.Read(bundle, Cancellation).ControlPlane.Spec.Etcd.Version);
    }

    [Theory]
    [InlineData("pki/ca.key", "", "ca.key: does not exist")]
    [InlineData("manifests/kube-scheduler.yaml", "", "no manifest of kube-scheduler")]
    [InlineData("pki/etcd/ca.key", "", "etcd/ca.key: does not exist")]
    [InlineData("none", "--service-cluster-ip-range=ten", "--service-cluster-ip-range")]
    public void Read_NodeLacksWhatABundleNeeds_IsRefused(string deleted, string flag, string why)
    {
        File.Delete(Path.Combine(_node.Paths.KubernetesDirectory, deleted));
        _node.SetFlags("kube-apiserver", flag.Split(' ', StringSplitOptions.RemoveEmptyEntries));

        var refused = Assert.Throws<CpctlException>(() => KubeadmBackupCollector.Read(_node.Read(), StoredKubeadmNode.Time));

        Assert.Equal(ExitCode.Refused, refused.Code);
        Assert.Contains(why, refused.Why, StringComparison.Ordinal);
    }

    private async Task<(string File, KubeadmBackupCollector Backup)> MakeAsync()
    {
        var source = SampleCluster.Leader("k1");
        var view = new ClusterView { ClusterId = 1, Members = [source] };
        var (file, backup) = (_node.Bundle + ".new", KubeadmBackupCollector.Read(_node.Read(), StoredKubeadmNode.Time));
        var snapshot = await File.ReadAllBytesAsync(_node.Snapshot, Cancellation);
        await new BackupBundleCreator(_node.Paths, StoredKubeadmNode.Time, "0.2.0").MakeAsync(
            new BundleCreationRequest(file, [], view, source, (output, token) => output.WriteAsync(snapshot, token).AsTask())
            {
                Kubeadm = backup,
            },
            Cancellation
        );
        return (file, backup);
    }
}
