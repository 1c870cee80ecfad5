using Cpctl.Agent.Nftables;
using Cpctl.Agent.Slots;
using Cpctl.Api.Contract;
using Cpctl.Etcd.Client;
using Cpctl.KubeClient;
using Cpctl.NodeLocal.Cri;

namespace Cpctl.Bootstrap.Nodes;

/// <summary>
/// Turns failures of nft, the container runtime, etcd and the API server, which can occur in any step on a node, into errors with a remedy.
/// </summary>
public static class NodeErrorExplainer
{
    /// <returns>The error to show to the user; null if the exception is of none of the known kinds.</returns>
    public static CpctlException? Explain(Exception exception) =>
        exception switch
        {
            NftablesException => new CpctlException(
                ExitCode.Failed,
                "this node's nftables rules can't be read or changed",
                exception.Message,
                $"A node needs nft and the kernel modules {string.Join(", ", NftPreflightRuleset.Modules)}. "
                    + "Correct the problem, then run the same command again: it continues where it stopped.",
                exception
            ),
            CriException => new CpctlException(
                ExitCode.Failed,
                "a request to this machine's container runtime failed",
                exception.Message,
                "Check `systemctl status containerd` and `journalctl -u containerd`, then run the same command again.",
                exception
            ),
            KubernetesTransportException or KubernetesApiException or EtcdException => new CpctlException(
                ExitCode.Failed,
                $"a request to {(exception is EtcdException ? "etcd" : "the API server")} failed",
                exception.Message,
                "Check the cluster with `cpctl status`, then run the same command again: it continues where it stopped.",
                exception
            ),
            _ => null,
        };
}
