using System.Globalization;
using System.Security.Cryptography;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Access;
using Cpctl.KubeClient.Http;
using Cpctl.KubeClient.Runtime;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Host;
using Cpctl.Pki.Credentials;
using Cpctl.Pki.Leaves;
using Cpctl.Pki.Signers;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cpctl.Bootstrap.Nodes;

/// <summary>
/// <c>cpctl certs break-glass</c>: issues a kubeconfig of group system:masters, signed by the CA on this node's disk. Needs no API server.
/// </summary>
/// <param name="output">Receives the kubeconfig when no file is named.</param>
public sealed class BreakGlassKubeconfigIssuer(NodeServices services, TextWriter output)
{
    private const string JournalPhase = "break-glass";

    private static readonly TimeSpan Longest = TimeSpan.FromHours(24);
    private static readonly TimeSpan EventLimit = TimeSpan.FromSeconds(5);

    /// <summary>Whether to only check that the CA can sign. The certificate is then discarded, and nothing is recorded.</summary>
    public bool IsDryRun { get; init; }

    /// <param name="file">Where to write the kubeconfig; null or - for <c>output</c>.</param>
    /// <param name="validFor">A duration in Kubernetes' format, such as 1h30m.</param>
    /// <param name="server">The server URL to put in the kubeconfig; null for the cluster's endpoint.</param>
    /// <returns>The closing message for the user.</returns>
    /// <exception cref="CpctlException">Exit code 2 for bad input, or 1 if the CA can't sign.</exception>
    public async Task<string> IssueAsync(string? file, string validFor, string? server, CancellationToken cancellationToken)
    {
        if (!GoDuration.TryParse(validFor, out var life) || life <= TimeSpan.Zero || life > Longest)
        {
            throw new CpctlException(
                ExitCode.BadInput,
                $"--ttl {validFor} can't be used",
                "the duration must be above 0 and at most 24h",
                "Use a value such as 30m or 1h."
            );
        }
        KubeconfigOutputCheck.Check(file, server);
        var (node, signers) = Node();
        var until = services.Time.GetUtcNow() + life;
        var user = $"cpctl:break-glass:{node.Name}";
        var detail = $"{user}, system:masters, until {Rfc3339.Seconds(until)}";
        server ??= $"https://{node.Endpoint}";
        if (IsDryRun)
        {
            _ = Issue(signers, user, server, life);
            return $"A kubeconfig for {server} would be issued: {detail}. Nothing was changed.";
        }

        // Write the journal entry first, so that every issued emergency certificate is on record.
        using var journal = new PhaseJournal(services.Paths.BreakGlassJournal, services.Time);
        journal.Append(JournalPhase, null, PhaseJournalState.Started, detail);
        var kubeconfig = Issue(signers, user, server, life);
        journal.Append(JournalPhase, null, PhaseJournalState.Done, detail);
        if (file is null or "-")
            await output.WriteAsync(kubeconfig, CancellationToken.None);
        else
            AtomicFile.Write(file, kubeconfig, FileModes.Secret);
        var hasEvent = await TryRecordEventAsync(node, signers, detail, cancellationToken);
        return string.Create(
                CultureInfo.InvariantCulture,
                $"This kubeconfig has all permissions until {ReadableTime.Minutes(until)}. "
                    + $"Only a rotation of the cluster CA revokes it earlier. "
            )
            + $"It is recorded in {services.Paths.BreakGlassJournal}"
            + (hasEvent ? " and as an Event of the ControlPlane." : "; no API server answered, so there is no Event.");
    }

    private string Issue(SignerSet signers, string user, string server, TimeSpan life)
    {
        try
        {
            return BreakGlassKubeconfig.Issue(signers, user, server, life, services.Time);
        }
        catch (CryptographicException e)
        {
            throw new CpctlException(
                ExitCode.Failed,
                "no certificate was issued",
                $"the cluster CA cannot sign: {e.Message}",
                "Check the machine's clock, and the expiry of the CA with `cpctl certs list`. "
                    + "A CA must be rotated before it expires: see docs/certificates.md."
            );
        }
    }

    private (NodeIdentity Node, SignerSet Signers) Node() =>
        services.Host.IsRoot
        && NodeIdentity.TryLoad(services.Paths) is { Role: NodeRole.ControlPlane } node
        && SignerSet.TryLoad(services.Paths) is { } signers
            ? (node, signers)
            : throw new CpctlException(
                ExitCode.BadInput,
                "no certificate can be signed here",
                services.Host.IsRoot ? "this machine is not a control-plane node with the cluster CA" : "not running as root",
                "Run the command as root on a control-plane node."
            );

    /// <summary>
    /// Records a warning Event that an emergency (break-glass) certificate was issued, and returns whether that worked. It authenticates
    /// with a separate short-lived certificate, so that only the user's requests appear under the emergency identity.
    /// </summary>
    private async Task<bool> TryRecordEventAsync(NodeIdentity node, SignerSet signers, string detail, CancellationToken cancellationToken)
    {
        using var limit = new TimeoutToken(EventLimit, cancellationToken);
        try
        {
            var own = new ClusterConnectionConfig { Endpoints = [LocalApi.Url, new Uri($"https://{node.Endpoint}")] };
            using var api = new KubernetesClient(
                ShortLivedAdminCredentials.Of(own, signers, $"cpctl:administrator:{node.Name}", EventLimit * 2, services.Time),
                services.Time,
                NullLogger.Instance,
                new KubernetesClientOptions { ConnectTimeout = TimeSpan.FromSeconds(2) }
            );
            if (await api.TryGetAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, limit.Token) is not { } controlPlane)
                return false;
            await new EventRecorder(api, "cpctl", node.Name, services.Time, NullLogger.Instance).RecordAsync(
                controlPlane,
                EventSeverity.Warning,
                BreakGlassKubeconfig.EventReason,
                $"a certificate for system:masters was issued on {node.Name}: {detail}",
                limit.Token
            );
            return true;
        }
        catch (Exception e)
            when (e is KubernetesApiException or KubernetesTransportException
                || (e is OperationCanceledException && !cancellationToken.IsCancellationRequested)
            )
        {
            return false;
        }
    }
}
