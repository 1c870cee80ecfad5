using System.Net;
using Cpctl.Agent.Failover;
using Cpctl.Agent.Nftables;
using Cpctl.Agent.Slots;
using Cpctl.NodeLocal;

namespace Cpctl.Agent.Tests.Nftables;

/// <summary>The real nft, in a network namespace of its own.</summary>
[Trait("Category", "Unit")]
public sealed class NftTests : IDisposable
{
    /// <summary>
    /// Adds the set inet/firewall/s over netlink. Its user data describes the key as nft 1.1.3 does, by a value expression (kind 4), for
    /// which nft 1.0.6 has no parser (kubernetes#136786).
    /// </summary>
    private const string AddSetOfANewerNft = """
        import socket, struct
        def attribute(kind, data): return struct.pack('HH', 4 + len(data), kind) + data + bytes(-len(data) % 4)
        def message(kind, flags, family, resource, data=b''):
            return struct.pack('IHHII', 20 + len(data), kind, flags, 0, 0) + struct.pack('!BBH', family, 0, resource) + data
        number = struct.Struct('!I').pack
        key = bytes([3, 8, 0, 4]) + struct.pack('I', 4) + bytes([1, 0])
        fields = {1: b'firewall\0', 2: b's\0', 4: number(7), 5: number(4), 10: number(1), 13: key}
        body = message(0xa09, 0x405, 1, 0, b''.join(attribute(*field) for field in fields.items()))
        kernel = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, 12)
        kernel.send(message(16, 1, 0, 10) + body + message(17, 1, 0, 10))
        assert kernel.recv(4096)[16:20] == bytes(4)
        """;

    private static readonly string Redirect = NftScript.Redirect(
        6443,
        ApiServerPortSwitch.First,
        new KubernetesServiceRoute(IPAddress.Parse("10.0.0.1"), IPAddress.Parse("10.96.0.1")) { Virtual = [IPAddress.Parse("10.0.0.9")] }
    );

    private readonly NetworkNamespace _network = NetworkNamespace.Create();

    private NftCli Real => _network.Nft;

    [Fact]
    public async Task ApplyListAndDelete_BesideASetOfANewerNft_Work()
    {
        await Real.ApplyAsync("table inet firewall", Cancellation);
        var added = await ProgramRunResult.RunAsync(
            _network.Enter[0],
            [.. _network.Enter.Skip(1), "python3", "-c", AddSetOfANewerNft],
            Cancellation
        );
        Assert.Equal((0, ""), (added.ExitCode, added.Error));

        (string Table, string Script, string Listed)[] changes =
        [
            (NftScript.Table, Redirect, "redirect to :6444"),
            (NftScript.Table, Redirect, "redirect to :6444"),
            (NftScript.Table, NftScript.Redirect(6443, 6445, service: null, [6444, 6445]), "tcp sport 6445 tcp sport set 6443"),
            (NftScript.Table, NftScript.DropRefusals, "tcp sequence 0 drop"),
            (EtcdFailoverNftScript.Table, EtcdFailoverNftScript.OpenTemporary, "redirect to :12379"),
            (EtcdFailoverNftScript.Table, EtcdFailoverNftScript.CloseTemporary, "reject with tcp reset"),
            (EtcdFailoverNftScript.Table, EtcdFailoverNftScript.Open(1234), "redirect to :1234"),
            (EtcdFailoverNftScript.Table, EtcdFailoverNftScript.Open(1235), "redirect to :1235"),
        ];
        foreach (var (table, script, listed) in changes)
        {
            await Real.ApplyAsync(script, Cancellation);
            Assert.Contains(listed, await Real.ListAsync(table, Cancellation), StringComparison.Ordinal);
        }

        foreach (var table in new[] { NftScript.Table, EtcdFailoverNftScript.Table })
        {
            await Real.DeleteAsync(table, Cancellation);
            Assert.Null(await Real.ListAsync(table, Cancellation));
        }

        // The message is nft's own reason, not the crash of the second attempt.
        var refusal = await Assert.ThrowsAsync<NftablesException>(() =>
            Real.ApplyAsync("add rule inet absent chain drop\nadd table inet absent", Cancellation)
        );
        Assert.Contains("Error: ", refusal.Message, StringComparison.Ordinal);
    }

    /// <summary>The host's nft writes this table at bootstrap, and from a saved ruleset. The image's nft must be able to list it.</summary>
    [Fact]
    public void TableOfTheRedirect_HasNoSets() =>
        Assert.DoesNotMatch(@"(?m)@(?!th,)|^\s*set\b|\{.*\}", Redirect + NftPreflightRuleset.RewriteScript + NftScript.DropRefusals);

    /// <summary>nft 0.9.8 crashes when a script lists a table that it has deleted by its handle.</summary>
    [Fact]
    public async Task ApplyAndDelete_NftThatCrashesOnTheListing_Work()
    {
        const string old = """
            [ "$1" = -f ] || exec nft "$@"
            script=$(cat)
            case $script in *"list table"*) exit 139 ;; esac
            echo "$script" | nft -f -
            """;
        var nft = new NftCli([.. _network.Enter, "sh", "-c", old, "nft"], TimeProvider.System);

        await nft.ApplyAsync(Redirect, Cancellation);
        Assert.NotNull(await Real.ListAsync(NftScript.Table, Cancellation));

        await nft.DeleteAsync(NftScript.Table, Cancellation);
        Assert.Null(await Real.ListAsync(NftScript.Table, Cancellation));
    }

    [Fact]
    public async Task ListAsync_NftCrashes_NamesTheRemedy()
    {
        var nft = new NftCli(["sh", "-c", "exit 139"], TimeProvider.System);

        var error = await Assert.ThrowsAsync<NftablesException>(() => nft.ListAsync(EtcdFailoverNftScript.Table, Cancellation));

        Assert.Contains("`nft delete table inet cpctl-etcd` on the host", error.Message, StringComparison.Ordinal);
    }

    public void Dispose() => _network.Dispose();
}
