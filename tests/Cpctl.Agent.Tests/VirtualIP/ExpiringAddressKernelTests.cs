using System.Diagnostics;
using System.Net;
using Cpctl.Agent.Tests.Nftables;
using Cpctl.NodeLocal.Links;

namespace Cpctl.Agent.Tests.VirtualIP;

/// <summary>The real kernel, with two machines on one network: namespaces with a cable between them.</summary>
[Trait("Category", "Unit")]
public sealed class ExpiringAddressKernelTests : IDisposable
{
    private const string OtherMac = "02:00:00:00:00:02";

    private readonly NetworkNamespace _here = NetworkNamespace.Create();
    private readonly NetworkNamespace _there = NetworkNamespace.Create();

    public ExpiringAddressKernelTests()
    {
        _here.Run($"ip link add v0 address 02:00:00:00:00:01 type veth peer name v1 address {OtherMac} netns {_there.ProcessId}");
        foreach (var (network, name, number) in new[] { (_here, "v0", 1), (_there, "v1", 2) })
        {
            network.Run($"ip addr add 10.0.0.{number}/24 dev {name} && ip addr add fd00::{number}/64 dev {name} nodad");
            network.Run($"ip link set {name} up");
        }

        // The kernel adds a link-local address when the cable carries frames.
        _here.Run("until ip -6 addr show dev v0 | grep -q fe80; do sleep 0.02; done");
        _there.Run("until ip -6 addr show dev v1 | grep -q fe80; do sleep 0.02; done");
    }

    public void Dispose()
    {
        _here.Dispose();
        _there.Dispose();
    }

    [Theory]
    [InlineData("10.0.0.2", true)]
    [InlineData("fd00::2", true)]
    [InlineData("10.0.0.10", false)]
    [InlineData("fd00::a", false)]
    public async Task FindOwnerAsync_IsTheOtherMachineIfItHasTheAddress(string address, bool isTaken)
    {
        var owner = await _here.Inside(() => Address(address).FindOwnerAsync([], Cancellation));

        Assert.Equal(isTaken ? OtherMac.Replace(":", "", StringComparison.Ordinal) : null, owner?.ToString());
    }

    [Theory]
    [InlineData("10.0.0.10", "-4")]
    [InlineData("fd00::a", "-6")]
    public async Task Renew_ThenNothing_KernelRemovesTheAddress(string text, string family)
    {
        var address = _here.Inside(() => Address(text));
        _here.Inside(() => address.Renew(TimeSpan.FromMinutes(1)));
        Assert.Contains($"{text}/", _here.Run($"ip {family} addr show dev v0"), StringComparison.Ordinal);

        _here.Inside(() => address.Renew(TimeSpan.FromSeconds(1)));
        var waited = Stopwatch.StartNew();
        while (_here.Run($"ip {family} addr show dev v0").Contains($"{text}/", StringComparison.Ordinal))
        {
            Assert.True(waited.Elapsed < TimeSpan.FromSeconds(10), "the address stays");
            await Task.Delay(50, Cancellation);
        }

        _here.Inside(() =>
        {
            address.Remove();
            address.Renew(TimeSpan.FromMinutes(1));
            address.Remove();
        });
        Assert.DoesNotContain($"{text}/", _here.Run($"ip {family} addr show dev v0"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("10.0.0.10")]
    [InlineData("fd00::a")]
    public async Task Announce_OthersRememberAnotherMachine_TheyForgetIt(string address)
    {
        _there.Run($"ip neigh replace {address} lladdr 02:00:00:00:00:99 dev v1 nud stale");

        _here.Inside(() => Address(address).Announce());

        var waited = Stopwatch.StartNew();
        while (!_there.Run($"ip neigh show {address}").Contains("02:00:00:00:00:01", StringComparison.Ordinal))
        {
            Assert.True(waited.Elapsed < TimeSpan.FromSeconds(10), _there.Run($"ip neigh show {address}"));
            await Task.Delay(50, Cancellation);
        }
    }

    private static ExpiringIpAddress Address(string address) =>
        new(IPAddress.Parse(address), NetworkLink.All.Single(link => link.Name == "v0"), TimeProvider.System);
}
