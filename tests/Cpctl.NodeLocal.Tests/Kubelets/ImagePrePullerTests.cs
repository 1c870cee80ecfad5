using Cpctl.Api.Contract;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Kubelets;
using Cpctl.NodeLocal.Tests.Host;
using Cpctl.NodeLocal.Tests.Phases;

namespace Cpctl.NodeLocal.Tests.Kubelets;

[Trait("Category", "Unit")]
public sealed class ImagePrePullerTests : IDisposable
{
    private const string Pause = "registry.example.org/pause:3.10";
    private const string Etcd = "registry.example.org/etcd:3.5.30";
    private const string Cpctl = "registry.example.org/cpctl:0.1.0";

    private readonly TemporaryNode _node = new();
    private readonly FakeCri _cri = new();
    private readonly FakeHost _host = new();

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData("registry.example.org/pause:3.9", "registry.example.org/pause:3.9")]
    [InlineData(null, Pause)]
    public async Task Pull_SomeAreThere_BeginsWithTheRuntimesSandboxImage(string? ofTheRuntime, string first)
    {
        _cri.Settings = new ReportedRuntimeConfig { SandboxImage = ofTheRuntime };
        _cri.Images.Add(Etcd);
        TemporaryNode.Write(_node.Paths.RegistryCredentialsFile, """{"auths": {"registry.example.org": {"auth": "dTpw"}}}""");
        await PullAsync();
        Assert.Equal([(first, "dTpw"), (Cpctl, "dTpw")], _cri.Pulled.Select(pull => (pull.Image, pull.Credentials?.Auth)));
    }

    [Fact]
    public async Task Pull_SandboxImageIsRefused_FailsAtOnce()
    {
        _cri.Refusals[Pause] = "401 Unauthorized";
        var error = await Assert.ThrowsAsync<CpctlException>(PullAsync);
        Assert.Equal(ExitCode.Failed, error.Code);
        Assert.Contains(Pause, error.What, StringComparison.Ordinal);
        Assert.Contains(_node.Paths.RegistryCredentialsFile, error.Remedy, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Pull_Containerd2LacksItsSandboxImage_FailsAtOnce()
    {
        const string own = "registry.k8s.io/pause:3.10";
        _host.Programs.Add("containerd");
        _host.Answers["config"] = ContainerdOutput.Dump("/run/containerd/containerd.sock", own);
        _cri.Images.Add(Pause);
        _cri.Refusals[own] = "dial tcp: i/o timeout";
        Assert.Contains(own, (await Assert.ThrowsAsync<CpctlException>(PullAsync)).What, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Pull_OtherImageIsRefused_LeavesItToTheKubelet()
    {
        _cri.Refusals[Etcd] = "401 Unauthorized";
        Assert.Contains("401 Unauthorized", (await PullAsync())[Etcd], StringComparison.Ordinal);
        Assert.Contains(Cpctl, _cri.Images);
    }

    private Task<IReadOnlyDictionary<string, string>> PullAsync() =>
        new ImagePrePuller(_host, _cri, _node.Paths).PullAsync(
            Pause,
            [Etcd, Cpctl],
            new SilentProgress(),
            TestContext.Current.CancellationToken
        );
}
