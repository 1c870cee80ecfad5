using System.Globalization;
using System.Security.Cryptography.X509Certificates;
using Cpctl.Agent.Slots;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Reset;
using Cpctl.NodeLocal.Kubelets;
using Cpctl.Pki.Signers;

namespace Cpctl.Bootstrap.Install.Endpoint;

/// <summary>
/// Prevents two clusters behind one endpoint, whose traffic a load balancer would mix. Bootstrap stops if it finds another cluster there;
/// of two concurrent bootstraps, the one with the newer CA stops.
/// </summary>
public sealed class SharedEndpointGuard(InstallContext installation, IApiServerPortSwitch slots)
{
    /// <summary>
    /// How many connections are made to the API endpoint to detect another cluster. A load balancer spreads connections, so one probe would
    /// reach only one backend.
    /// </summary>
    private const int Probes = 4;

    private const int WatchedSeconds = 3;

    /// <summary>Checks, before anything is created, that no API server answers at the endpoint.</summary>
    /// <exception cref="CpctlException">Exit code 3: the endpoint serves a cluster already.</exception>
    public static async Task RefuseOccupiedAsync(SavedBootstrapSettings record, CancellationToken cancellationToken)
    {
        var endpoint = record.ControlPlane.Spec.ControlPlaneEndpoint ?? "";
        if (!TrySplit(endpoint, out var host, out var port))
            return;
        using var authority = await EndpointProbe.AuthorityAtAsync(host, port, cancellationToken);
        if (authority is null)
            return;
        throw new CpctlException(
            ExitCode.Refused,
            $"a cluster is already served at {endpoint}",
            $"the server there presents a certificate of the CA {AuthorityPin.Of(authority)} ({authority.Subject})",
            "To join this machine to that cluster, run `cpctl token create` on one of its nodes: it prints the join command. "
                + "To create a separate cluster, set another spec.controlPlaneEndpoint."
        );
    }

    /// <summary>
    /// Checks, once this node's API server runs, that no older cluster shares the endpoint. Rolls the installation back if one does.
    /// </summary>
    /// <exception cref="CpctlException">Exit code 3: an older cluster serves the endpoint.</exception>
    public async Task RefuseRivalAsync(Action<string> report, CancellationToken cancellationToken)
    {
        if (!TrySplit(installation.Endpoint, out var host, out var port))
            return;
        using var ours = X509CertificateLoader.LoadCertificate(installation.Signers.Cluster.Active.Certificate.RawData);
        foreach (
            var check in await Task.WhenAll(
                Enumerable.Range(0, Probes).Select(_ => EndpointProbe.AuthorityAtAsync(host, port, cancellationToken))
            )
        )
        {
            using var theirs = check;
            if (theirs is null || AuthorityPin.Of(theirs) == AuthorityPin.Of(ours) || EndpointConflictResolver.HasPrecedence(ours, theirs))
                continue;
            var stop = new StaticPodStopper(installation.Cri, installation.Node.Name, installation.Polling);
            await new EndpointConflictAborter(installation.Paths, slots, stop, installation.Archive).RunAsync(report, cancellationToken);
            throw Lost(theirs);
        }

        // No older cluster uses the endpoint, so remove the marker file that an earlier run may have left when it yielded the endpoint.
        // Nodes can now join this cluster, so `cpctl reset` must not treat it as abandoned.
        LeftClusterMarker.Remove(installation.Paths);
    }

    /// <summary>
    /// Checks at the end of an installation whether another cluster answers at the endpoint, and keeps checking for a few seconds if that
    /// may be a load balancer. A balancer routes to the other cluster only after its next health check, by which time this installation
    /// could have ended.
    /// </summary>
    /// <inheritdoc cref="RefuseRivalAsync"/>
    public async Task WatchForOtherClusterAsync(Action<string> report, CancellationToken cancellationToken)
    {
        await RefuseRivalAsync(report, cancellationToken);
        if (installation.Record.Restored is not null || !TrySplit(installation.Endpoint, out var host, out _))
            return;
        if (host == installation.Node.Ip || installation.Spec.VirtualAddresses.Contains(host, StringComparer.Ordinal))
            return;

        report($"checking that no other cluster appears at {installation.Endpoint}");
        for (var second = 0; second < WatchedSeconds; second++)
        {
            await Task.Delay(TimeSpan.FromSeconds(1), installation.Time, cancellationToken);
            await RefuseRivalAsync(report, cancellationToken);
        }
    }

    private static bool TrySplit(string endpoint, out string host, out int port)
    {
        var colon = endpoint.LastIndexOf(':');
        host = colon > 0 ? endpoint[..colon].Trim('[', ']') : "";
        port = 0;
        return colon > 0 && int.TryParse(endpoint.AsSpan(colon + 1), CultureInfo.InvariantCulture, out port);
    }

    private CpctlException Lost(X509Certificate2 theirs) =>
        new(
            ExitCode.Refused,
            $"another bootstrap won {installation.Endpoint}",
            $"the server there presents a certificate of the CA {AuthorityPin.Of(theirs)}, which is older than this node's CA",
            "Run `cpctl reset --yes` on this node, then join it with the command that the other node printed. "
                + "`cpctl token create` there prints a new one."
        );
}
