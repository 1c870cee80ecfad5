using System.Text.Json;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Join;
using Cpctl.Cli.Tests.Documentation;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Tests;
using Cpctl.Pki.Joining;
using Cpctl.Pki.Signers;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Cli.Tests.Join;

[Trait("Category", "Unit")]
public sealed class UserDataTests
{
    private static readonly TimeSpan Lifetime = TimeSpan.FromHours(2);

    private readonly FakeKubernetes _api = new();
    private readonly FakeTimeProvider _time = new(new DateTimeOffset(2030, 1, 1, 0, 0, 0, TimeSpan.Zero));

    [Fact]
    public async Task CloudInit_ForAPool_HasAWorkerTokenWithCountAndLifetimeInAFileOfRoot()
    {
        var text = (await CreateAsync("lb.example:6443")).CloudInit();

        var token = Assert.Single(await new BootstrapTokenStore(_api, _time).ListAsync(Cancellation));
        Assert.Equal((NodeRole.Worker, 5, _time.GetUtcNow() + Lifetime), (token.Role, token.Count, token.ExpiresAt));
        Assert.Equal(
            "gpu",
            _api.Get(ResourceTypes.Secrets, "kube-system", $"bootstrap-token-{token.Id}").Metadata.Annotations!["cpctl.dev/node-pool"]
        );
        Assert.StartsWith("#cloud-config\n", text, StringComparison.Ordinal);
        var file = Assert.Single(Yaml.Read(text)!["write_files"]!.AsArray(), file =>
            $"{file!["content"]}".Contains(token.Id, StringComparison.Ordinal)
        );
        Assert.Equal("0600", (string?)file!["permissions"]);
    }

    [Theory]
    [InlineData("lb.example:6443")]
    [InlineData("[2001:db8::1]:6443")]
    public async Task Ignition_ForAnEndpoint_PassesIgnitionsValidatorWithoutAWarning(string endpoint)
    {
        using var node = new TemporaryNode();
        var file = Path.Combine(node.Paths.Root, "worker.ign");
        await File.WriteAllTextAsync(file, (await CreateAsync(endpoint)).Ignition().ToJsonString(), Cancellation);

        var run = await ProgramRunResult.RunAsync(Repository.PathOf("tools/binaries/ignition-validate.sh"), [file], Cancellation);

        Assert.Equal(new ProgramRunResult(0, "", ""), run);
    }

    [Theory]
    [InlineData("lb.example:6443", "misspelt", ExitCode.BadInput)]
    [InlineData("it's $(here):6443", "gpu", ExitCode.Failed)]
    public async Task Create_NoSuchPoolOrNoEndpoint_CreatesNoToken(string endpoint, string pool, ExitCode code)
    {
        var error = await Assert.ThrowsAsync<CpctlException>(() => CreateAsync(endpoint, pool));

        Assert.Equal(code, error.Code);
        Assert.Empty(_api.Writes);
    }

    [Fact]
    public async Task Create_DryRun_CreatesNoToken()
    {
        await CreateAsync("lb.example:6443", dryRun: true);

        Assert.Empty(_api.Writes);
    }

    private Task<UserData> CreateAsync(string endpoint, string pool = "gpu", bool dryRun = false)
    {
        var signers = SignerSet.Create(new PkiSettings { Endpoint = "lb.example:6443" }, _time);
        _api.Put(
            ResourceTypes.ControlPlanes,
            new ControlPlane
            {
                Metadata = { Name = ControlPlane.OnlyName },
                Status = new() { Endpoint = endpoint },
            }
        );
        _api.Put(ResourceTypes.NodePools, new NodePool { Metadata = { Name = "gpu" } });
        _api.Put(
            ResourceTypes.ConfigMaps,
            ClusterInfo
                .Of("kubernetes", "lb.example:6443", signers.Cluster.Bundle, signers.ClusterId)
                .Deserialize(ApiJson.Default.ConfigMap)!
        );
        return new JoinTokenCreator(_api, _time) { Count = 5 }.CreateUserDataAsync(pool, Lifetime, dryRun, Cancellation);
    }
}
