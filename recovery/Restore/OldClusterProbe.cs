using System.Security.Cryptography.X509Certificates;
using Cpctl.Api.Contract;
using Cpctl.Etcd.Client;
using Cpctl.KubeClient.Access;
using Cpctl.Pki.Joining;
using Cpctl.Pki.Signers;

namespace Cpctl.Recovery.Restore;

/// <summary>
/// Detects that the etcd of the backed-up cluster still responds. A restore would then create a second cluster with the same keys, and
/// clients could reach either. The check also refuses a practice restore on a machine that can reach the production cluster.
/// </summary>
internal static class OldClusterProbe
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(3);

    /// <param name="members">The members listed in the backup.</param>
    /// <param name="authorities">The cluster's etcd CAs.</param>
    /// <param name="canYield">Whether the old nodes run cpctl, so that the error can suggest --take-over.</param>
    /// <returns>The URLs that answer with a certificate of another CA.</returns>
    /// <exception cref="CpctlException">Exit code 3: an old etcd member answers.</exception>
    public static async Task<IReadOnlyList<Uri>> RefuseRunningAsync(
        IEnumerable<EtcdMemberListEntry> members,
        CaKeyRing authorities,
        bool canYield,
        CancellationToken cancellationToken
    )
    {
        var urls = members.Where(member => !member.IsLearner).SelectMany(member => member.ClientUrls);
        var byTrust = await ProbeAsync(urls, authorities, cancellationToken);
        var living = byTrust[true].ToList();
        if (living.Count == 0)
            return [.. byTrust[false]];
        throw new CpctlException(
            ExitCode.Refused,
            "the cluster in this backup still runs",
            $"its etcd answers at {string.Join(" and ", living.Select(url => url.Authority))}",
            (
                canYield
                    ? "To make its nodes yield to the restored cluster and join it, use `cpctl restore --take-over`. "
                        + "To replace them, stop them first (run `cpctl reset` on each, or power them off). "
                    : "To replace its control-plane nodes, stop them first (power them off, or run `kubeadm reset` on each). "
            ) + "To keep the old cluster, restore on an isolated network."
        );
    }

    /// <summary>Returns the URLs at which the cluster's etcd responds.</summary>
    public static async Task<IReadOnlyList<Uri>> RespondingUrlsAsync(
        IEnumerable<string> clientUrls,
        CaKeyRing authorities,
        CancellationToken cancellationToken
    ) => [.. (await ProbeAsync(clientUrls, authorities, cancellationToken))[true]];

    /// <returns>The URLs by whether one of the CAs signed their server's certificate; under null, those that do not answer.</returns>
    private static async Task<ILookup<bool?, Uri>> ProbeAsync(
        IEnumerable<string> clientUrls,
        CaKeyRing authorities,
        CancellationToken cancellationToken
    )
    {
        var urls = clientUrls.Select(url => new Uri(url)).Where(url => !url.IsLoopback).ToList();
        var answers = await Task.WhenAll(urls.Select(url => IsTrustedAsync(url, authorities, cancellationToken)));
        return urls.Zip(answers).ToLookup(one => one.Second, one => one.First);
    }

    private static async Task<bool?> IsTrustedAsync(Uri url, CaKeyRing authorities, CancellationToken cancellationToken)
    {
        try
        {
            var presented = await PinnedCaFetcher.PresentedChainAsync(url.Host.Trim('[', ']'), url.Port, Limit, cancellationToken);
            return presented.Count > 0 ? IsOf(presented[0], authorities) : null;
        }
        catch (CpctlException e) when (e.Code == ExitCode.Unreachable)
        {
            return null;
        }
    }

    internal static bool IsOf(X509Certificate2 certificate, CaKeyRing authorities) =>
        TrustAnchors.FromPem(authorities.Bundle).Signed(certificate);
}
