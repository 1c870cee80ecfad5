using Cpctl.Api.Contract;
using Cpctl.Bootstrap.Install;
using Cpctl.Bootstrap.Preflight;
using Cpctl.NodeLocal.Tests;
using Cpctl.NodeLocal.Tests.Host;

namespace Cpctl.Bootstrap.Tests.Install;

/// <summary>Tests the inputs of the preflight checks, also when an unfinished bootstrap is run again.</summary>
[Trait("Category", "Unit")]
public sealed class PreflightInputResolverTests : IDisposable
{
    private const string Fork = "registry.example.org/fork/cpctl:1";

    private readonly TemporaryNode _node = new();
    private readonly string _config;

    public PreflightInputResolverTests() =>
        _config = Write(
            "cluster.yaml",
            """
            apiVersion: cpctl.dev/v1beta1
            kind: ControlPlane
            metadata: {name: cluster}
            spec:
              version: v1.20.2
              images: {cpctl: registry.example.org/cpctl:1}
            """
        );

    public void Dispose() => _node.Dispose();

    [Fact]
    public async Task Resolve_ImageOfAFork_IsTheOneThatIsChecked()
    {
        var subject = await ResolveAsync(_config, Fork);

        Assert.Contains(Fork, subject.Images);
        Assert.DoesNotContain("registry.example.org/cpctl:1", subject.Images);
    }

    [Fact]
    public async Task Resolve_BootstrapBegunWithFiles_NeedsTheConfigurationAlone()
    {
        await BeginAsync();

        var subject = await ResolveAsync(_config);

        Assert.True(subject.IsResumed);
        Assert.Equal("network", Assert.Single(subject.Spec!.Manifests).Name);
    }

    [Fact]
    public async Task Resolve_BootstrapBegunWithOtherSettings_IsRefused()
    {
        await BeginAsync();
        var other = Write(
            "other.yaml",
            (await File.ReadAllTextAsync(_config, Cancellation)).Replace("v1.20.2", "v1.20.3", StringComparison.Ordinal)
        );

        var error = await Assert.ThrowsAsync<CpctlException>(() => ResolveAsync(other));

        Assert.Equal((ExitCode.Refused, "spec.version: \"v1.20.2\", now \"v1.20.3\""), (error.Code, error.Why));
    }

    private async Task BeginAsync()
    {
        var arguments = new BootstrapArguments(_config, null, null, DryRun: false)
        {
            RegistryCredentials = Write("credentials.json", """{"auths": {"registry.example.org": {"auth": "dGVhbTpzZWNyZXQ="}}}"""),
            Manifests = [Write("network.yaml", "{apiVersion: v1, kind: ConfigMap, metadata: {name: network}}")],
        };
        var begun = await new BootstrapRequestResolver(new FakeHost(), new FakeCri(), _node.Paths, TimeProvider.System).ResolveAsync(
            arguments,
            Cancellation
        );
        begun.Record.Save(_node.Paths);
    }

    private Task<PreflightInput> ResolveAsync(string config, string? image = null)
    {
        var request = new PreflightInputResolver(new FakeHost(), new FakeCri(), _node.Paths, TimeProvider.System);
        return request.ResolveAsync(new PreflightArguments(config, null, null, []) { Image = image }, Cancellation);
    }

    private string Write(string name, string text) => TemporaryNode.Write(Path.Combine(_node.Paths.Root, "given", name), text);
}
