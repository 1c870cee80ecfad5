using Cpctl.Agent.Failover;
using Cpctl.Agent.Nftables;
using Cpctl.Agent.Tests.Nftables;
using Cpctl.NodeLocal.Tests;
using Cpctl.TestSupport;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Agent.Tests.Failover;

/// <summary>
/// Tests the nftables rule that redirects an API server to another etcd member, with the real nft in its own network namespace.
/// </summary>
[Trait("Category", "Unit")]
public sealed class EtcdFailoverTests
{
    [Fact]
    public async Task OpenAndClose_RealRules_TheKernelAgreesAndForgetsWhatNobodyRenews()
    {
        using var node = new CertifiedNode();
        using var network = NetworkNamespace.Create();
        IReadOnlyList<string> nft = [.. network.Enter, "nft"];
        using (var first = new EtcdFailover(node.Paths, nft, TimeProvider.System, NullLogger.Instance))
        {
            Assert.Equal(EtcdFailoverState.Closed, await first.StateAsync(Cancellation));
            await first.OpenAsync(["https://10.0.0.2:2379"], Cancellation);
            await first.OpenAsync(["https://10.0.0.2:2379"], Cancellation);
            Assert.Equal(EtcdFailoverState.Open, await first.StateAsync(Cancellation));
            Assert.Contains("expires", await RulesAsync(network), StringComparison.Ordinal);
        }

        // Its agent is no more; the next one finds what is left and takes it away.
        using var second = new EtcdFailover(node.Paths, nft, TimeProvider.System, NullLogger.Instance);
        Assert.Equal(EtcdFailoverState.Left, await second.StateAsync(Cancellation));
        await second.CloseAsync(Cancellation);
        await second.CloseAsync(Cancellation);
        Assert.Equal(EtcdFailoverState.Closed, await second.StateAsync(Cancellation));
        Assert.Null(await RulesAsync(network));
    }

    [Fact]
    public async Task CloseAsync_FirstInstall_EndsConnectionsToTheTemporaryEtcdUntilThatIsGone()
    {
        using var node = new CertifiedNode();
        using var network = NetworkNamespace.Create();
        IReadOnlyList<string> nft = [.. network.Enter, "nft"];
        using var failover = new EtcdFailover(node.Paths, nft, TimeProvider.System, NullLogger.Instance);
        TemporaryNode.Write(node.Paths.BootstrapEtcdEndpointFile, "https://10.0.0.1:12379\n");
        Assert.Equal(EtcdFailoverState.Closed, await failover.StateAsync(Cancellation));

        await network.Nft.ApplyAsync(EtcdFailoverNftScript.OpenTemporary, Cancellation);
        Assert.Equal(EtcdFailoverState.Temporary, await failover.StateAsync(Cancellation));

        await failover.CloseAsync(Cancellation);
        Assert.Equal(EtcdFailoverState.Closed, await failover.StateAsync(Cancellation));
        Assert.Contains("reject with tcp reset", await RulesAsync(network), StringComparison.Ordinal);

        File.Delete(node.Paths.BootstrapEtcdEndpointFile);
        Assert.Equal(EtcdFailoverState.Left, await failover.StateAsync(Cancellation));
        await failover.CloseAsync(Cancellation);
        Assert.Null(await RulesAsync(network));
    }

    /// <summary>Put back behind the close, the rule would lead the API server to a relay that has ended.</summary>
    [Fact]
    public async Task CloseAsync_WhileARenewalIsUnderWay_ComesAfterIt()
    {
        using var node = new CertifiedNode();
        var time = new FakeTimeProvider();
        var files = TemporaryFolder.Create();
        var (hold, held, log) = (
            Path.Combine(files.FullName, "hold"),
            Path.Combine(files.FullName, "held"),
            Path.Combine(files.FullName, "log")
        );
        var nft =
            $"[ $0 = -f ] || exit 0; grep -q redirect && kind=open || kind=close; if [ $kind = open ] && [ -e {hold} ]; then touch {held}; while [ -e {hold} ]; do sleep 0.01; done; fi; echo $kind >> {log}";
        using var failover = new EtcdFailover(node.Paths, ["bash", "-c", nft], time, NullLogger.Instance);
        try
        {
            await failover.OpenAsync(["https://10.0.0.2:2379"], Cancellation);
            await File.WriteAllTextAsync(hold, "", Cancellation);
            time.Advance(EtcdFailoverNftScript.Lifetime / 4);
            while (!File.Exists(held))
                await Task.Yield();

            var closing = failover.CloseAsync(Cancellation);
            File.Delete(hold);
            await closing;

            Assert.Equal(["open", "open", "close"], await File.ReadAllLinesAsync(log, Cancellation));
        }
        finally
        {
            File.Delete(hold);
            files.Delete(recursive: true);
        }
    }

    [Fact]
    public async Task OpenAsync_NftRefuses_TheApiServerStaysWhereItIs()
    {
        using var node = new CertifiedNode();
        using var failover = new EtcdFailover(node.Paths, ["/nowhere/nft"], TimeProvider.System, NullLogger.Instance);

        await Assert.ThrowsAsync<NftablesException>(() => failover.OpenAsync(["https://10.0.0.2:2379"], Cancellation));
    }

    private static Task<string?> RulesAsync(NetworkNamespace network) => network.Nft.ListAsync(EtcdFailoverNftScript.Table, Cancellation);
}
