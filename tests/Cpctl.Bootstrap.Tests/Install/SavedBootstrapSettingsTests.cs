using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Install;
using Cpctl.NodeLocal.Tests;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Bootstrap.Tests.Install;

[Trait("Category", "Unit")]
public sealed class SavedBootstrapSettingsTests : IDisposable
{
    private readonly TemporaryNode _node = new();

    public void Dispose() => _node.Dispose();

    [Fact]
    public void Load_Saved_IsTheSameRequest()
    {
        Record("v1.20.2").Save(_node.Paths);
        var loaded = SavedBootstrapSettings.TryLoad(_node.Paths)!;
        Assert.Equal(("cp1", "10.0.0.1", "local/cpctl:1"), (loaded.NodeName, loaded.NodeIp, loaded.ControlPlane.Spec.Images.Cpctl));
        Assert.Empty(loaded.DriftTo(Record("v1.20.2")));
    }

    [Fact]
    public void Load_BothAddressFamilies_HasBothAddresses()
    {
        var record = Record("v1.21.0") with { SecondIp = "fd00::1" };
        record.Save(_node.Paths);
        var loaded = SavedBootstrapSettings.TryLoad(_node.Paths)!;
        Assert.Empty(loaded.DriftTo(record));
        Assert.Equal(
            "--node-ip: \"10.0.0.1,fd00::1\", now \"10.0.0.1,fd00::2\"",
            Assert.Single(loaded.DriftTo(record with { SecondIp = "fd00::2" }))
        );
    }

    [Fact]
    public void Load_OfARestore_SaysWhatItGoesOnFrom()
    {
        var restored = new RestoreOrigin("the backup of yesterday", 7, 3);
        (Record("v1.20.2") with { Restored = restored }).Save(_node.Paths);
        Assert.Equal(restored, SavedBootstrapSettings.TryLoad(_node.Paths)!.Restored);
    }

    [Fact]
    public void Next_OfARestore_IsOneMoreAndAllOfItIsNew()
    {
        var content = RevisionContent.Of([new RevisionFile("etc/a", "one", "text"), new RevisionFile("etc/b", "two", "text")]);
        var next = new RestoreOrigin("b", 7, 3).Next(content);
        Assert.Equal(8, next.Number);
        Assert.Equal(["one", "two"], next.Changed);
    }

    [Fact]
    public void Drift_OtherVersionAndName_NamesBoth()
    {
        var drift = Record("v1.20.2").DriftTo(Record("v1.21.0") with { NodeName = "cp9" });
        Assert.Equal(["--node-name: \"cp1\", now \"cp9\"", "spec.version: \"v1.20.2\", now \"v1.21.0\""], drift);
    }

    [Fact]
    public void Drift_OtherManifest_NamesItsFile()
    {
        const string Manifest = "{apiVersion: v1, kind: Namespace, metadata: {name: a}}";
        RecordWithManifest(Manifest).Save(_node.Paths);
        var loaded = SavedBootstrapSettings.TryLoad(_node.Paths)!;

        Assert.Empty(loaded.DriftTo(RecordWithManifest(Manifest)));
        Assert.StartsWith(
            "--manifest.net.yaml: ",
            Assert.Single(loaded.DriftTo(RecordWithManifest(Manifest + "\n"))),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Retire_Saved_MovesItToTheArchive()
    {
        Record("v1.20.2").Save(_node.Paths);
        SavedBootstrapSettings.Retire(_node.Paths, TimeProvider.System);
        Assert.Null(SavedBootstrapSettings.TryLoad(_node.Paths));
        Assert.Single(Directory.EnumerateFiles(_node.Paths.ArchiveDirectory));
    }

    private static SavedBootstrapSettings Record(string version) =>
        new(
            "cp1",
            "10.0.0.1",
            new ControlPlane { Spec = new ControlPlaneSpec { Version = version } },
            new ControlPlane
            {
                Spec = new ControlPlaneSpec
                {
                    Version = version,
                    Images = new ImagesSpec { Cpctl = "local/cpctl:1" },
                },
            }
        );

    private static SavedBootstrapSettings RecordWithManifest(string text) =>
        Record("v1.20.2") with
        {
            Manifests = [ManifestFileLoader.ToConfigMap("net.yaml", text)],
        };
}
