using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal.Tests;
using Cpctl.Workstation.Files;

namespace Cpctl.Cli.Tests.Apply;

/// <summary>Files that are refused before any connection is made.</summary>
[Trait("Category", "Unit")]
public sealed class ApplyFileTests : IDisposable
{
    private const string One = "{address: a, role: control-plane}";

    private readonly TemporaryNode _node = new();

    private string Config => _node.Paths.At("cluster.yaml");

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData("hosts: [{address: \"a'$(b)\", role: control-plane}]", "an address has only")]
    [InlineData("hosts: [{address: -oProxyCommand=x, role: control-plane}]", "an address has only")]
    [InlineData($"user: a b, hosts: [{One}]", "a user has only")]
    [InlineData("hosts: [{address: a, role: control-plane, name: \"$(b)\"}]", "a node's name")]
    [InlineData("hosts: [{address: a, role: control-plane, zone: a b}]", "a zone has")]
    [InlineData("hosts: [{address: a, role: control-plane, pool: gpu}]", "no NodePool gpu")]
    [InlineData("hosts: [{address: a, role: master}]", "control-plane")]
    [InlineData("hosts: [{adress: a, role: worker}]", "address")]
    [InlineData("hosts: [{address: a, role: worker}]", "no control-plane host")]
    [InlineData($"hosts: [{One}, {{address: A, role: worker}}]", "listed twice")]
    [InlineData($"hosts: [{One}, {{address: b, role: control-plane}}]", "spec.virtualIP.address")]
    [InlineData($"images: [gone.tar], hosts: [{One}]", "there is no file")]
    [InlineData($"ignore: [swop], hosts: [{One}]", "no such preflight check")]
    [InlineData($"proxy: {{url: 'proxy:3128'}}, hosts: [{One}]", "is no proxy")]
    [InlineData($"proxy: {{noProxy: [a b]}}, hosts: [{One}]", "has a space")]
    [InlineData($"manifests: [1], hosts: [{One}]", "manifests[0].file")]
    [InlineData($"manifests: [{{file: a.yaml, name: a}}], hosts: [{One}]", "a file has no other fields")]
    [InlineData($"manifests: [{{chart: a}}], hosts: [{One}]", "have a name")]
    [InlineData($"manifests: [{{name: -a, chart: a}}], hosts: [{One}]", "is not allowed")]
    [InlineData($"manifests: [{{name: a, chart: a}}], hosts: [{One}]", "a chart needs a version")]
    [InlineData($"manifests: [{{name: a, chart: a, sha256: b}}], hosts: [{One}]", "only a url has sha256")]
    [InlineData($"manifests: [{{name: a, url: 'https://example.org/a'}}], hosts: [{One}]", "a url needs sha256")]
    [InlineData($"manifests: [{{name: a, url: 'https://example.org/a', chart: b}}], hosts: [{One}]", "a url has only")]
    public async Task Read_BadHosts_NamesTheProblem(string spec, string problem)
    {
        await WriteAsync(spec);

        var error = await Assert.ThrowsAsync<CpctlException>(() => ClusterFile.ReadAsync(Config, Cancellation));

        Assert.Equal(ExitCode.BadInput, error.Code);
        Assert.Contains(problem, error.Why, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Read_Manifests_BecomeSetsAndConfigMapsOfAFileThatOtherCommandsAccept()
    {
        await WriteAsync($"manifests: [net.yaml], hosts: [{One}]");
        TemporaryNode.Write(_node.Paths.At("net.yaml"), "{apiVersion: v1, kind: Namespace, metadata: {name: net}}");

        var file = await ClusterFile.ReadAsync(Config, Cancellation);
        var objects = KubectlManifestFile.Read(await file.ReadObjectsAsync(Cancellation), "objects");

        Assert.Empty(objects.Problems);
        Assert.Equal(
            (string?)Assert.Single(objects.ConfigMaps)["metadata"]!["name"],
            (string?)objects.Cluster!["manifests"]![0]!["configMap"]
        );
        Assert.Equal(0, (await CommandRun.OfAsync(_node, "config", "validate", Config)).ExitCode);
    }

    private Task WriteAsync(string hosts) =>
        File.WriteAllTextAsync(
            Config,
            $"{{apiVersion: {CpctlApiGroup.Current}, kind: ControlPlane, spec: {{version: v1.34.3}}}}\n---\n"
                + $"{{apiVersion: {CpctlApiGroup.Current}, kind: Hosts, spec: {{{hosts}}}}}\n",
            Cancellation
        );
}
