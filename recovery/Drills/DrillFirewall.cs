using Cpctl.Agent.Nftables;
using Cpctl.Api.Contract;
using Cpctl.NodeLocal;

namespace Cpctl.Recovery.Drills;

/// <summary>
/// The nftables table that isolates an upgrade rehearsal. It confines the processes of one group id to a few loopback ports, and blocks
/// those ports for every user but root. The processes have no capability to change their group or bypass the rules.
/// </summary>
internal sealed class DrillFirewall(NodePaths paths, TimeProvider time)
{
    /// <summary>The group id of confined processes, from the range of <c>ComponentUserIds</c>.</summary>
    public const int Group = 60903;

    private const string Table = "cpctl-rehearsal";

    private readonly NftCli _nft = new(["nft"], time);

    /// <summary>
    /// A directory that every confined pod mounts. A reboot removes it with the rules, so the kubelet can't restart the pods unconfined.
    /// </summary>
    public string Marker => Path.Combine(paths.RunDirectory, "rehearsal");

    /// <summary>
    /// Renders the nftables rules. They run before NAT, so they see the original destination address. They use no nftables sets, because
    /// the host and the agent may have different nft versions, and the older one can crash on sets that the newer one created.
    /// </summary>
    public static string Script(IReadOnlyList<DrillPorts> copies)
    {
        return $$"""
            add table inet {{Table}}
            add chain inet {{Table}} output { type filter hook output priority -150; }
            {{PerPort($"output meta skgid {Group}", "dport", "accept")}}
            {{PerPort($"output meta skgid {Group}", "sport", "accept")}}
            add rule inet {{Table}} output meta skgid {{Group}} meta l4proto tcp counter reject with tcp reset
            add rule inet {{Table}} output meta skgid {{Group}} counter drop
            {{PerPort("output meta skuid != 0", "dport", "reject with tcp reset")}}
            add chain inet {{Table}} input { type filter hook input priority -150; }
            {{PerPort("input iifname != \"lo\"", "dport", "drop")}}
            """;

        string PerPort(string match, string side, string verdict) =>
            string.Join(
                '\n',
                copies
                    .SelectMany(copy => new[] { copy.EtcdClient, copy.EtcdPeer, copy.ApiServer })
                    .Select(port => $"add rule inet {Table} {match} ip daddr 127.0.0.1 tcp {side} {port} {verdict}")
            );
    }

    /// <exception cref="CpctlException">Exit code 1: the rules are not in force.</exception>
    public async Task ApplyAsync(IReadOnlyList<DrillPorts> copies, CancellationToken cancellationToken)
    {
        await ExplainAsync(async () =>
        {
            // Run nft before creating the marker directory: the clean-up needs nft if the marker exists, and this node may lack nft.
            await _nft.DeleteAsync(Table, cancellationToken);
            DirectoryCreator.Ensure(Marker, FileModes.SecretDirectory);
            await _nft.ApplyAsync(Script(copies), cancellationToken);
        });
        await CheckAsync(cancellationToken);
    }

    /// <exception cref="CpctlException">Exit code 1: the rules are not in force.</exception>
    public Task CheckAsync(CancellationToken cancellationToken) =>
        ExplainAsync(async () =>
        {
            if ((await _nft.ListAsync(Table, cancellationToken))?.Contains("skgid", StringComparison.Ordinal) != true)
                throw new NftablesException($"another program has removed the rules of table inet {Table}");
        });

    /// <summary>Removes the rules. Call it only after the confined processes have stopped.</summary>
    public async Task RemoveAsync(CancellationToken cancellationToken)
    {
        if (!Directory.Exists(Marker))
            return;
        await ExplainAsync(() => _nft.DeleteAsync(Table, cancellationToken));
        Directory.Delete(Marker);
    }

    private static async Task ExplainAsync(Func<Task> work)
    {
        try
        {
            await work();
        }
        catch (NftablesException e)
        {
            throw new CpctlException(
                ExitCode.Failed,
                "the packet filter that isolates a rehearsal does not work",
                e.Message,
                "Correct the cause, and do not reload the node's firewall during a rehearsal. No copy runs without these rules.",
                e
            );
        }
    }
}
