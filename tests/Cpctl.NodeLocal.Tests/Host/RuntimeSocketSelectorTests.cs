using Cpctl.Api.Contract;
using Cpctl.NodeLocal.Host;

namespace Cpctl.NodeLocal.Tests.Host;

[Trait("Category", "Unit")]
public sealed class RuntimeSocketSelectorTests : IDisposable
{
    private const string Containerd = "/run/containerd/containerd.sock";
    private const string Crio = "/run/crio/crio.sock";
    private const string Elsewhere = "/run/second/containerd.sock";

    private readonly TemporaryNode _node = new();

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData("", null, Containerd)]
    [InlineData(Crio, null, Crio)]
    [InlineData(Containerd, null, Containerd)]
    [InlineData(Containerd, Elsewhere, Elsewhere)]
    [InlineData(Containerd + " " + Crio, "unix://" + Crio, Crio)]
    public void Choose_NewMachine_TakesWhatIsGivenOrThere(string present, string? given, string expected)
    {
        foreach (var socket in present.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            TemporaryNode.Write(_node.Paths.At(socket));

        Assert.Equal(_node.Paths.At(expected), RuntimeSocketSelector.Choose(_node.Paths, given).RuntimeSocket);
    }

    [Fact]
    public void Choose_TwoRuntimes_NamesBoth()
    {
        TemporaryNode.Write(_node.Paths.At(Containerd));
        TemporaryNode.Write(_node.Paths.At(Crio));

        var error = Assert.Throws<CpctlException>(() => RuntimeSocketSelector.Choose(_node.Paths, null));

        Assert.Equal(ExitCode.BadInput, error.Code);
        Assert.Contains($"{Containerd} and {Crio}", error.Why, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Elsewhere, Elsewhere)]
    [InlineData(null, Containerd)]
    public void Choose_Node_KeepsItsRuntime(string? remembered, string own)
    {
        TemporaryNode.Write(_node.Paths.At(Containerd));
        TemporaryNode.Write(_node.Paths.At(Crio));
        new NodeIdentity("cp1", "10.0.0.1", NodeRole.ControlPlane, Guid.NewGuid(), "10.0.0.1:6443", remembered).Save(_node.Paths);

        Assert.Equal(own, RuntimeSocketSelector.Remembered(_node.Paths));
        Assert.Equal(_node.Paths.At(own), RuntimeSocketSelector.Choose(_node.Paths, null).RuntimeSocket);
        Assert.Equal(_node.Paths.At(own), RuntimeSocketSelector.Choose(_node.Paths, own).RuntimeSocket);
        Assert.Equal(ExitCode.Refused, Assert.Throws<CpctlException>(() => RuntimeSocketSelector.Choose(_node.Paths, Crio)).Code);
    }

    [Theory]
    [InlineData("")]
    [InlineData("crio.sock")]
    [InlineData("tcp://127.0.0.1:2376")]
    [InlineData("/run/a b/c.sock")]
    [InlineData("/run/a/../c.sock")]
    [InlineData("/run/cri-dockerd.sock")]
    [InlineData("/cri.sock")]
    public void Choose_NoSocketOfItsOwnDirectory_IsRefused(string given) =>
        Assert.Equal(ExitCode.BadInput, Assert.Throws<CpctlException>(() => RuntimeSocketSelector.Choose(_node.Paths, given)).Code);
}
