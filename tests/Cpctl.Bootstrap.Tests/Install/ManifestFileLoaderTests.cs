using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Install;
using Cpctl.NodeLocal.Tests;

namespace Cpctl.Bootstrap.Tests.Install;

[Trait("Category", "Unit")]
public sealed class ManifestFileLoaderTests : IDisposable
{
    private const string Good = "{apiVersion: v1, kind: Namespace, metadata: {name: a}}";
    private readonly DirectoryInfo _folder = TemporaryFolder.Create();

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task AddTo_Files_AreSetsBehindThoseOfTheConfiguration()
    {
        var maps = await ManifestFileLoader.ReadAsync([File("Kube_Flannel.yml", Good), File("coredns.yaml", Good)], Cancellation);
        var controlPlane = ManifestFileLoader.AddTo(
            new ControlPlane { Spec = { Manifests = [new ManifestsReference { Name = "own", ConfigMap = "own" }] } },
            maps
        );

        Assert.Equal(
            ["own own", "kube-flannel manifests-kube-flannel", "coredns manifests-coredns"],
            controlPlane.Spec.Manifests.Select(set => $"{set.Name} {set.ConfigMap}")
        );
        Assert.Equal(
            ["cpctl-system/manifests-kube-flannel", "cpctl-system/manifests-coredns"],
            maps.Select(map => $"{map.Metadata.Namespace}/{map.Metadata.Name}")
        );
        Assert.Equal(Good, maps[0].Data!["kube-flannel.yaml"]);
    }

    [Fact]
    public async Task Read_SeveralBadFiles_SaysAllThatIsWrong()
    {
        string[] files =
        [
            File("broken.yaml", "kind: ["),
            File("empty.yaml", "# nothing"),
            File("nameless.yaml", "{apiVersion: v1, kind: Namespace}"),
            File("large.yaml", new string('#', 1024 * 1024)),
            File("a.yaml", Good),
            File("a.yml", Good),
            Path.Combine(_folder.FullName, "missing.yaml"),
        ];

        var error = await Assert.ThrowsAsync<CpctlException>(() => ManifestFileLoader.ReadAsync(files, Cancellation));

        Assert.Equal(ExitCode.BadInput, error.Code);
        string[] expected =
        [
            "broken.yaml:2:1",
            "empty.yaml contains no manifest",
            "nameless.yaml has no metadata.name",
            "split the file between two documents",
            "2 files would become the set a",
            "missing.yaml",
        ];
        Assert.All(expected, text => Assert.Contains(text, error.Message, StringComparison.Ordinal));
    }

    [Fact]
    public void AddTo_NameThatTheConfigurationHas_IsRefused()
    {
        var controlPlane = new ControlPlane { Spec = { Manifests = [new ManifestsReference { Name = "a", ConfigMap = "own" }] } };

        Assert.Throws<CpctlException>(() => ManifestFileLoader.AddTo(controlPlane, [ManifestFileLoader.ToConfigMap("a.yaml", Good)]));
    }

    [Fact]
    public void Reminder_AddedToTheConfiguration_GivesTheSameSetsWithTheSameFiles()
    {
        ConfigMap[] maps = [ManifestFileLoader.ToConfigMap("10.yaml", Good), ManifestFileLoader.ToConfigMap("net.yaml", Good)];
        var installed = ManifestFileLoader.AddTo(new ControlPlane(), maps).Spec;
        var lines = ManifestFileLoader.Reminder(installed, maps)!.Split('\n', 2)[1];

        var file = ClusterConfigReader.Read(
            $"apiVersion: {CpctlApiGroup.Current}\nkind: ControlPlane\nspec:\n  version: v1.20.2\n{lines}",
            "f"
        );

        Assert.Equal(installed.Manifests, ManifestFileLoader.AddTo(file.OrThrow(), maps).Spec.Manifests);
    }

    private string File(string name, string text) => TemporaryNode.Write(Path.Combine(_folder.FullName, name), text);
}
