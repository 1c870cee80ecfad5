using Cpctl.Bootstrap.Host;

namespace Cpctl.Bootstrap.Preflight.Checks;

/// <summary>
/// A DNS server on the machine's loopback: pods do not reach it, and the cluster's DNS asks itself. For that of systemd-resolved there is a
/// way.
/// </summary>
internal sealed class ResolverCheck : IPreflightCheck
{
    public Task<IReadOnlyList<Finding>> CheckAsync(PreflightSubject subject, CancellationToken cancellationToken)
    {
        // Whether a cluster to join has a file for its kubelets, only it knows.
        var unusable =
            subject.Spec is { } spec && spec.Kubelet?.Configuration?["resolvConf"] is null ? HostResolver.Unusable(subject.Paths) : [];
        return Task.FromResult<IReadOnlyList<Finding>>(
            unusable.Count == 0
                ? []
                :
                [
                    Finding.Warning(
                        $"/etc/resolv.conf names only {string.Join(", ", unusable)}, which pods cannot reach: "
                            + "the cluster's DNS would not resolve names outside the cluster",
                        "Write a file that names the DNS servers behind it, on every node, and set spec.kubelet.resolvConf to its path."
                    ),
                ]
        );
    }
}
