using System.Text.Json.Nodes;
using Cpctl.NodeLocal.Tests;

namespace Cpctl.Cli.Tests.Images;

[Trait("Category", "Unit")]
public sealed class ImagesCommandTests : IDisposable
{
    private readonly TemporaryNode _node = new();

    public void Dispose() => _node.Dispose();

    [Fact]
    public async Task List_MachineWithoutARuntime_TellsWhatTheConfigurationNeeds()
    {
        var config = TemporaryNode.Write(
            _node.Paths.At("cluster.yaml"),
            """
            apiVersion: cpctl.dev/v1beta1
            kind: ControlPlane
            metadata: {name: cluster}
            spec:
              version: v1.20.2
              imageRepository: registry.example.org
              images: {cpctl: "registry.example.org/cpctl:0.1.0"}
            """
        );

        var items = JsonNode.Parse(
            (await RunAsync("list", "--config", config, "--also", "registry.example.org/cni:1", "-o", "json")).Output
        )!["items"]!.AsArray();

        var names = items.Select(item => (string)item!["image"]!).ToList();
        Assert.Contains("registry.example.org/kube-apiserver:v1.20.2", names);
        Assert.Equal(["registry.example.org/cpctl:0.1.0", "registry.example.org/cni:1"], names[^2..]);
        Assert.All(items, item => Assert.Null(item!["present"]));
    }

    [Theory]
    [InlineData("pull")]
    [InlineData("save", "images.tar")]
    [InlineData("load", "images.tar")]
    public async Task Run_MachineWithoutARuntime_SaysSo(params string[] arguments)
    {
        var run = await RunAsync(arguments);
        run.AssertError(4, "container runtime does not answer");
    }

    private Task<CommandRun> RunAsync(params string[] arguments) => CommandRun.OfAsync(_node, ["images", .. arguments]);
}
