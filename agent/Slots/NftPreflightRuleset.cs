using System.Net;
using Cpctl.Agent.Failover;
using Cpctl.Api.Contract.Configuration;

namespace Cpctl.Agent.Slots;

/// <summary>Every kind of nftables rule that a control-plane node uses, for preflight to try with `nft --check`.</summary>
public static class NftPreflightRuleset
{
    /// <summary>The kernel modules that the rules need.</summary>
    public static IReadOnlyList<string> Modules { get; } =
    ["nf_tables", "nft_chain_nat", "nft_nat", "nft_redir", "nft_fib_inet", "nft_reject_inet"];

    /// <summary>
    /// An nft script with all the rules that a node uses, for a dry run. It has unused table names and addresses reserved for
    /// documentation.
    /// </summary>
    public static string Script =>
        string.Concat(
            new[]
            {
                NftScript.Redirect(
                    ComponentPorts.ApiServer,
                    ApiServerPortSwitch.First,
                    new KubernetesServiceRoute(IPAddress.Parse("192.0.2.1"), IPAddress.Parse("192.0.2.2"))
                ),
                NftScript.DropRefusals,
                EtcdFailoverNftScript.Open(ComponentPorts.TemporaryEtcdClients),
                EtcdFailoverNftScript.CloseTemporary,
            }.Select(
                (script, index) =>
                    script.Replace($"table inet {NftScript.Table}", $"table inet cpctl-probe{index}", StringComparison.Ordinal)
            )
        );

    /// <summary>
    /// The rules of <see cref="ApiPortRewriteRules"/>, for a dry run. A node whose kernel refuses them works with NAT instead.
    /// </summary>
    public static string RewriteScript =>
        $"table inet cpctl-probe {{\n{ApiPortRewriteRules.Chains(ApiServerPortSwitch.First, [ApiServerPortSwitch.First])}}}\n";
}
