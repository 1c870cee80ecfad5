using Cpctl.NodeLocal.Host;

namespace Cpctl.NodeLocal.Tests.Host;

[Trait("Category", "Unit")]
public sealed class CgroupsTests
{
    [Theory]
    [InlineData("12:memory:/system.slice/kubelet.service|1:name=systemd:/system.slice/kubelet.service", "kubelet.service")]
    [InlineData("0::/system.slice/kubelet.service", "kubelet.service")]
    [InlineData("4:memory:/system.slice/kubelet.service", null)]
    [InlineData("1:name=systemd:/user.slice/user-0.slice/session-3.scope", null)]
    [InlineData("0::/", null)]
    public void ServiceOf_AProcess_IsTheLastPartOfItsPath(string lines, string? expected) =>
        Assert.Equal(expected, Cgroups.ServiceOf(lines.Split('|')));
}
