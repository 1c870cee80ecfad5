using System.Net;

namespace Cpctl.NodeLocal.Tests;

[Trait("Category", "Unit")]
public sealed class DualStackAddressTests
{
    private const string LinkLocal = "fe8000000000000000fc00fffe000001 04 40 20 80     eth0";

    /// <summary>Lines as the kernel writes them; the fifth field has the flags.</summary>
    [Theory]
    [InlineData("fd000000000000000000000000000002 04 40 00 82 eth0", "fd00::2")]
    [InlineData("fd000000000000000000000000000002 04 40 00 82 eth1", null)]
    [InlineData("fd000000000000000000000000000002 04 40 00 01 eth0", null)]
    [InlineData("fd000000000000000000000000000002 04 40 00 88 eth0", null)]
    [InlineData("fd000000000000000000000000000002 04 40 00 20 eth0", null)]
    [InlineData("fd000000000000000000000000000002 04 40 00 c0 eth0", null)]
    [InlineData("fd000000000000000000000000000002 04 40 00 00 eth0\nfd000000000000000000000000000003 04 40 00 80 eth0", "fd00::3")]
    [InlineData("fd000000000000000000000000000003 04 40 00 80 eth0\nfd000000000000000000000000000002 04 40 00 80 eth0", "fd00::2")]
    [InlineData("", null)]
    public void ChooseIPv6_AddressesOfTheMachine_AlwaysTheSameThatLasts(string table, string? expected) =>
        Assert.Equal(expected, DualStackAddress.ChooseIPv6([LinkLocal, .. table.Split('\n')], "eth0")?.ToString());

    [Fact]
    public void Of_AddressOfNoInterface_IsNone() => Assert.Null(DualStackAddress.Of(IPAddress.Parse("192.0.2.7")));
}
