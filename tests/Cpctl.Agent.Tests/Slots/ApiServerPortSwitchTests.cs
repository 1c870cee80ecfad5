using System.Net;
using Cpctl.Agent.Nftables;
using Cpctl.Agent.Slots;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Agent.Tests.Slots;

[Trait("Category", "Unit")]
public sealed class ApiServerPortSwitchTests
{
    private const string Listing = """
        table inet cpctl {
        	chain prerouting {
        		type nat hook prerouting priority -100; policy accept;
        		tcp dport 6443 fib daddr type local redirect to :6444
        	}

        	chain output {
        		type nat hook output priority -100; policy accept;
        		tcp dport 6443 fib daddr type local redirect to :6444
        	}
        }
        """;

    [Fact]
    public void Redirect_ToASlot_ReplacesTheWholeTableInOneTransaction() =>
        Assert.Equal(
            """
            table inet cpctl
            delete table inet cpctl
            table inet cpctl {
                chain prerouting {
                    type nat hook prerouting priority -110; policy accept;
                    tcp dport 6443 fib daddr type local redirect to :6445
                }
                chain output {
                    type nat hook output priority -110; policy accept;
                    tcp dport 6443 fib daddr type local redirect to :6445
                }
            }

            """,
            NftScript.Redirect(6443, 6445)
        );

    [Theory]
    [InlineData("10.0.0.1", "10.96.0.1", "ip daddr 10.96.0.1 tcp dport 443 dnat ip to 10.0.0.1:6445")]
    [InlineData("fd00::1", "fd01::1", "ip6 daddr fd01::1 tcp dport 443 dnat ip6 to [fd00::1]:6445")]
    [InlineData("10.0.0.1", null, "ip daddr 10.0.0.1 tcp dport 6443 dnat ip to 10.0.0.1:6445")]
    public void Redirect_WithService_LeadsItToTheSlot(string node, string? service, string rule)
    {
        var script = NftScript.Redirect(
            6443,
            6445,
            new KubernetesServiceRoute(IPAddress.Parse(node), service is null ? null : IPAddress.Parse(service))
        );

        Assert.Equal(3, script.Split($"        {rule}\n").Length);
        Assert.Equal(6445, NftScript.ReadSlot(script, 6443));
    }

    [Fact]
    public void Redirect_NodeWithBothFamilies_LeadsItsSecondAddressToTheSlotToo()
    {
        var route = new KubernetesServiceRoute(IPAddress.Parse("10.0.0.1"), IPAddress.Parse("10.96.0.1"))
        {
            Second = IPAddress.Parse("fd00::1"),
        };

        var script = NftScript.Redirect(6443, 6445, route);

        Assert.Equal(3, script.Split("        ip daddr 10.0.0.1 tcp dport 6443 dnat ip to 10.0.0.1:6445\n").Length);
        Assert.Equal(3, script.Split("        ip6 daddr fd00::1 tcp dport 6443 dnat ip6 to [fd00::1]:6445\n").Length);
        Assert.Equal(6445, NftScript.ReadSlot(script, 6443));
    }

    [Fact]
    public void ReadSlot_BothChainsAgree_IsThatSlot() => Assert.Equal(6444, NftScript.ReadSlot(Listing, 6443));

    [Fact]
    public void ReadSlot_OneChainMissing_IsNone() =>
        Assert.Null(NftScript.ReadSlot(Listing[..Listing.IndexOf("chain output", StringComparison.Ordinal)], 6443));

    [Fact]
    public void ReadSlot_ChainsDiffer_IsNone()
    {
        var last = Listing.LastIndexOf("6444", StringComparison.Ordinal);
        Assert.Null(NftScript.ReadSlot($"{Listing[..last]}6445{Listing[(last + 4)..]}", 6443));
    }

    [Theory]
    [InlineData(6443)]
    [InlineData(0)]
    public async Task RedirectAsync_NoSlot_Throws(int slot) =>
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() =>
            new ApiServerPortSwitch(["nft"], () => null, TimeProvider.System).RedirectAsync(slot, TestContext.Current.CancellationToken)
        );

    /// <summary>Agents ask several times a second while they work. Somebody may have changed the rules some seconds later.</summary>
    [Fact]
    public async Task CurrentAsync_AskedAgain_LooksOnceInSomeSeconds()
    {
        var folder = TemporaryFolder.Create().FullName;
        var cancellationToken = TestContext.Current.CancellationToken;
        var (looks, rules) = (Path.Combine(folder, "looks"), Path.Combine(folder, "rules"));
        var time = new FakeTimeProvider();
        var slots = new ApiServerPortSwitch(["sh", "-c", $"echo >> {looks}; cat {rules}", "nft"], () => null, time);
        await File.WriteAllTextAsync(rules, Listing, cancellationToken);

        for (var i = 0; i < 3; i++)
            Assert.Equal(6444, await slots.CurrentAsync(cancellationToken));
        Assert.Single(await File.ReadAllLinesAsync(looks, cancellationToken));

        await File.WriteAllTextAsync(rules, "", cancellationToken);
        time.Advance(TimeSpan.FromSeconds(10));
        Assert.Null(await slots.CurrentAsync(cancellationToken));

        // A missing redirect is remembered for a shorter time.
        await File.WriteAllTextAsync(rules, Listing, cancellationToken);
        Assert.Null(await slots.CurrentAsync(cancellationToken));
        time.Advance(TimeSpan.FromSeconds(3));
        Assert.Equal(6444, await slots.CurrentAsync(cancellationToken));
    }

    [Fact]
    public async Task CurrentAsync_NoNft_SaysWhatToInstall()
    {
        var slots = new ApiServerPortSwitch(["/nowhere/nft"], () => null, TimeProvider.System);

        var error = await Assert.ThrowsAsync<NftablesException>(() => slots.CurrentAsync(TestContext.Current.CancellationToken));

        Assert.Contains("Install nftables", error.Message, StringComparison.Ordinal);
    }
}
