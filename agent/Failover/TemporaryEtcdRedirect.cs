using Cpctl.Agent.Nftables;
using Cpctl.NodeLocal.Cri;

namespace Cpctl.Agent.Failover;

/// <summary>
/// During a first install, redirects the API server to a temporary etcd, because the node's permanent etcd member is not a voter yet. The
/// installer or the agent removes the redirect once the permanent member is etcd's leader.
/// </summary>
public sealed class TemporaryEtcdRedirect(ICri cri, string nodeName, TimeProvider time)
{
    private readonly NftCli _nft = new(["nft"], time);
    private readonly ExitedContainerCleanup _exited = new(cri, nodeName);

    /// <param name="apiServer">The name of the API server's pod. A reboot drops the redirect and makes this pod crash-loop, so its exited
    /// containers are removed to end the kubelet's back-off of up to five minutes.</param>
    /// <exception cref="NftablesException">nft could not be run or refused.</exception>
    /// <exception cref="CriException">The container runtime does not answer.</exception>
    public async Task OpenAsync(string apiServer, CancellationToken cancellationToken)
    {
        await _nft.ApplyAsync(EtcdFailoverNftScript.OpenTemporary, cancellationToken);
        await _exited.ForgetAsync(apiServer, cancellationToken);
    }

    /// <exception cref="NftablesException">nft could not be run or refused.</exception>
    public Task CloseAsync(CancellationToken cancellationToken) => _nft.ApplyAsync(EtcdFailoverNftScript.CloseTemporary, cancellationToken);
}
