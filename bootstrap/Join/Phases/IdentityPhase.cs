using System.Globalization;
using Cpctl.Api.Contract;
using Cpctl.KubeClient.Access;
using Cpctl.KubeClient.Http;
using Cpctl.KubeClient.Resilience;
using Cpctl.NodeLocal.Phases;
using Cpctl.Pki.Joining;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cpctl.Bootstrap.Join.Phases;

/// <summary>Requests this node's client certificate with the join token. If no operator runs yet, waits for one.</summary>
internal sealed class IdentityPhase(JoinContext joining) : IPhase
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(10);

    public string Name => JoinPhaseNames.Identity;

    public async Task RunAsync(IPhaseProgress progress, CancellationToken cancellationToken)
    {
        var staging = joining.Staging;
        var finished = JoinJournal.IsUnfinished(joining.Paths);
        if (staging.Exists && !staging.IsFor(joining.Input))
        {
            if (finished)
                throw OtherJoin();
            staging.Remove();
        }

        var (node, role) = (joining.Input.Node, joining.Input.Role);
        staging.Begin(joining.Input);
        using (var client = new KubernetesClient(WithToken(), joining.Time, NullLogger.Instance))
        {
            var join = new NodeJoinClient(client, staging.Paths, joining.Time);
            if (!join.HasIdentity(node.Name, node.Ip, role, joining.Authority))
                await RequestAsync(join, progress, cancellationToken);
        }

        joining.Api = new KubernetesClient(AsAgent(), joining.Time, NullLogger.Instance);
    }

    /// <summary>Checks by a server-side dry run that the API server accepts the token. Writes nothing.</summary>
    public async Task CheckAsync(CancellationToken cancellationToken)
    {
        var (staging, node, role) = (joining.Staging, joining.Input.Node, joining.Input.Role);
        var isResumed = staging.IsFor(joining.Input);
        if (staging.Exists && !isResumed && JoinJournal.IsUnfinished(joining.Paths))
            throw OtherJoin();
        var options = new KubernetesClientOptions { IsDryRun = true };
        using var client = new KubernetesClient(WithToken(), joining.Time, NullLogger.Instance, options);
        var join = new NodeJoinClient(client, staging.Paths, joining.Time);
        try
        {
            // Skip the token check if an interrupted join already got the node's identity. The token is then no longer needed.
            if (!isResumed || !join.HasIdentity(node.Name, node.Ip, role, joining.Authority))
                await join.CheckTokenAsync(node.Name, node.Ip, role, cancellationToken);
        }
        catch (CpctlException e) when (e.Code == ExitCode.Refused)
        {
            throw new CpctlException(ExitCode.BadInput, e.What, e.Why, e.Remedy, e);
        }
    }

    private async Task RequestAsync(NodeJoinClient join, IPhaseProgress progress, CancellationToken cancellationToken)
    {
        using var limit = new CancellationTokenSource(Limit, joining.Time);
        using var both = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, limit.Token);
        try
        {
            await RequestUntilAnsweredAsync(join, progress, both.Token);
        }
        catch (CpctlException e) when (e.Code == ExitCode.Refused)
        {
            // Report bad input, because the cluster rejected the token, node name or address that the user gave.
            throw new CpctlException(ExitCode.BadInput, e.What, e.Why, e.Remedy, e);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new CpctlException(
                ExitCode.Failed,
                "the cluster did not answer this node's request",
                string.Create(CultureInfo.InvariantCulture, $"no operator answered within {Limit.TotalMinutes:0} minutes"),
                "On a control-plane node, check `cpctl status` and the log of the cpctl-operator pod. Then run the same command again."
            );
        }
    }

    /// <summary>Retries temporary failures with the same keys, so that an API server being replaced does not fail the join.</summary>
    private async Task RequestUntilAnsweredAsync(NodeJoinClient join, IPhaseProgress progress, CancellationToken cancellationToken)
    {
        var (node, role) = (joining.Input.Node, joining.Input.Role);
        await RetryPipeline.JoinIdentity.RunAsync(
            async token =>
            {
                progress.Report("requesting an identity from the cluster");
                await join.RequestIdentityAsync(
                    node.Name,
                    node.Ip,
                    role,
                    joining.Authority,
                    waited =>
                        progress.Report(
                            waited < TimeSpan.FromSeconds(2)
                                ? "waiting for the operator"
                                : "waiting for the cluster's operator to answer (is the first node still being installed?)"
                        ),
                    token
                );
                return true;
            },
            TransientApiErrorClassifier.Is,
            joining.Time,
            cancellationToken,
            onRetry: failure => progress.Report($"the API server does not answer: {failure.Message}")
        );
    }

    private ClusterConnectionConfig WithToken() =>
        new()
        {
            Endpoints = [joining.Input.Url],
            AuthorityPem = joining.Authority.ExportCertificatePem(),
            BearerToken = joining.Input.Token.Value,
        };

    private ClusterConnectionConfig AsAgent()
    {
        var pki = joining.Staging.Paths.PkiDirectory;
        return new ClusterConnectionConfig
        {
            Endpoints = [joining.Input.Url],
            AuthorityPem = joining.Authority.ExportCertificatePem(),
            ClientCertificatePem = File.ReadAllText(Path.Combine(pki, "agent.crt")),
            ClientKeyPem = File.ReadAllText(Path.Combine(pki, "agent.key")),
        };
    }

    private static CpctlException OtherJoin() =>
        new(
            ExitCode.Refused,
            "this machine has another unfinished join",
            "it was started with another cluster, name, address or role",
            "Finish it with its original command, or abort it with `cpctl reset`."
        );
}
