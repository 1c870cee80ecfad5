using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Install;
using Cpctl.NodeLocal.Tests;

namespace Cpctl.Bootstrap.Tests.Install;

[Trait("Category", "Unit")]
public sealed class ConfigFileTests
{
    private static readonly ControlPlane Given = new() { Metadata = { Name = ControlPlane.OnlyName }, Spec = { Version = "v1.28.4" } };

    [Fact]
    public void WithImage_Image_ChangesNothingElse()
    {
        var changed = ConfigFile.WithImage(Given, "registry.example.org/fork/cpctl:0.1.0@sha256:5f1e");

        Assert.Equal("registry.example.org/fork/cpctl:0.1.0@sha256:5f1e", changed.Spec.Images.Cpctl);
        Assert.Equal("v1.28.4", changed.Spec.Version);
    }

    [Theory]
    [InlineData("")]
    [InlineData("an image")]
    [InlineData("-cpctl")]
    public void WithImage_NoImage_IsRefusedByTheSchema(string image)
    {
        var refused = Assert.Throws<CpctlException>(() => ConfigFile.WithImage(Given, image));

        Assert.Equal(ExitCode.BadInput, refused.Code);
        Assert.Contains("images.cpctl", refused.Why, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null, false)]
    [InlineData("registry", false)]
    [InlineData("/registry/", false)]
    [InlineData("/kubernetes.io", true)]
    public void NewClusterProblems_Prefix_TakesTheDefaultAlone(string? prefix, bool isRefused)
    {
        var spec = new ControlPlaneSpec();
        if (prefix is not null)
            spec.ApiServer.ExtraArgs = new Dictionary<string, string>(StringComparer.Ordinal) { ["etcd-prefix"] = prefix };

        Assert.Equal(isRefused, ConfigFile.NewClusterProblems(spec).Count > 0);
    }

    /// <summary>Nobody can have created the Secret in a cluster that another tool made.</summary>
    [Fact]
    public void ForeignClusterProblems_FilesFromObjects_AreRefusedWithTheWay()
    {
        var spec = new ControlPlaneSpec();
        spec.ApiServer.ExtraFilesFrom = [new ExtraFilesSource { Secret = "webhook" }];

        var problem = Assert.Single(ConfigFile.ForeignClusterProblems(spec));

        Assert.Equal("spec.apiServer.extraFilesFrom", problem.Path);
        Assert.Contains("When the cluster runs, create the objects", problem.Remedy, StringComparison.Ordinal);
    }

    [Fact]
    public async Task ReadNewCluster_ProblemsThatNoSchemaKnows_AreAllToldWithTheirLines()
    {
        using var node = new TemporaryNode();
        var file = TemporaryNode.Write(
            Path.Combine(node.Paths.Root, "cluster.yaml"),
            """
            apiVersion: cpctl.dev/v1beta1
            kind: ControlPlane
            spec:
              version: v1.28.4
              apiServer:
                extraArgs:
                  etcd-prefix: /kubernetes.io
                featureGates:
                  NoSuchGate: true
            """
        );

        var refused = await Assert.ThrowsAsync<CpctlException>(() =>
            ConfigFile.ReadNewClusterAsync(file, TestContext.Current.CancellationToken)
        );

        Assert.Equal(ExitCode.BadInput, refused.Code);
        Assert.All(["cluster.yaml:7:", "cluster.yaml:9:"], line => Assert.Contains(line, refused.Why, StringComparison.Ordinal));
    }
}
