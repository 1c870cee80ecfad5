using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Resilience;
using Cpctl.Pki.Joining;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Revisions;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.Cluster.Endpoint;

/// <summary>
/// <c>cpctl endpoint move</c>: checks an endpoint, writes it into the spec and waits for the operator's
/// <see cref="EndpointMove"/>.
/// </summary>
/// <param name="progress">Receives progress messages about what the move is waiting for.</param>
public sealed class EndpointMoveRequester(IKubernetesClient api, TimeProvider time, TextWriter progress)
{
    private readonly RolloutObjectReader _objects = new(api);

    /// <param name="to">The new endpoint, as host:port.</param>
    /// <param name="isPartial">Whether to accept an endpoint that some nodes or this machine can't reach.</param>
    /// <param name="dryRun">Only validates, and describes the change.</param>
    /// <param name="limit">How long to wait.</param>
    /// <param name="cancellationToken">Cancels the wait, not the move.</param>
    /// <returns>The message for the user.</returns>
    /// <exception cref="CpctlException">
    /// Bad input (2): the value is no valid endpoint. Refused (3): it does not lead to this cluster. Failed (1): the wait timed out.
    /// </exception>
    public async Task<string> RunAsync(string to, bool isPartial, bool dryRun, TimeSpan limit, CancellationToken cancellationToken)
    {
        var controlPlane = await _objects.ControlPlaneAsync(cancellationToken);
        var from = controlPlane.Status?.Endpoint
            ?? throw new CpctlException(
                ExitCode.Refused,
                "the endpoint can't be moved safely",
                "no operator has reported status.endpoint",
                "Check `cpctl status`, and upgrade spec.images.cpctl if it is older than this program."
            );
        var nodes = await _objects.NodesAsync(cancellationToken);
        var spec = controlPlane.Spec with { ControlPlaneEndpoint = to };
        if (to != from)
        {
            RequireValid(spec, nodes);
            await RequireOwnAsync(to, isPartial, cancellationToken);
        }

        var kept = EndpointMove.LostName(from, spec, nodes);
        var change = $"set spec.controlPlaneEndpoint to {to}{(kept is null ? "" : $", with {kept} in spec.certSANs")}";
        if (dryRun)
            return $"would {change}; the endpoint is {from} now";

        await RetryPipeline.SpecChange.OnConflictAsync(token => WriteAsync(to, kept, isPartial, token), time, cancellationToken);
        await progress.WriteLineAsync(change, CancellationToken.None);
        await new ClusterStateWaiter(time, progress).UntilAsync(
            $"the move to {to}",
            limit,
            token => MissingAsync(to, token),
            $"The move continues by itself when the cause is gone. To cancel it, run `cpctl endpoint move {from}`.",
            cancellationToken
        );
        return $"The endpoint is {to}."
            + (to == from ? "" : $" Kubeconfigs that name {from} work for as long as it leads to an API server.");
    }

    private static void RequireValid(ControlPlaneSpec spec, IReadOnlyList<ControlPlaneNode> nodes)
    {
        var what = $"the endpoint can't be {spec.ControlPlaneEndpoint}";
        if (ControlPlaneRules.Check(spec) is [var problem, ..])
            throw new CpctlException(ExitCode.BadInput, what, $"{problem.Path}: {problem.What}: {problem.Why}", problem.Remedy);
        if (EndpointMove.Problem(spec, nodes) is { } why)
            throw new CpctlException(ExitCode.BadInput, what, why, "Use a virtual address, a load balancer or a name.");
    }

    private async Task RequireOwnAsync(string to, bool isPartial, CancellationToken cancellationToken)
    {
        var authorities = ClusterInfo.AuthoritiesOf(await InfoAsync(cancellationToken))
            ?? throw new CpctlException(
                ExitCode.Failed,
                $"{to} can't be checked",
                "ConfigMap kube-public/cluster-info contains no CA",
                "The operator restores it within a minute: run the command again."
            );
        var problem = (await ApiEndpointProbe.ProbeAsync(to, authorities, cancellationToken)).Problem;
        if (problem is null or ApiEndpointProbe.NameMissing || (isPartial && problem != ApiEndpointProbe.Untrusted))
            return;

        throw new CpctlException(
            ExitCode.Refused,
            $"{to} does not lead to this cluster from this machine",
            problem,
            "Check the spelling. Set up the name, the TCP load balancer or spec.virtualIP first."
        );
    }

    /// <summary>
    /// Writes the new API endpoint into the spec. Reads the ControlPlane again first: the checks take seconds, and a merge patch replaces
    /// the whole certSANs list.
    /// </summary>
    private async Task<ControlPlane> WriteAsync(string to, string? kept, bool isPartial, CancellationToken cancellationToken)
    {
        var present = await _objects.ControlPlaneAsync(cancellationToken);
        var fields = new JsonObject { ["controlPlaneEndpoint"] = to };
        if (kept is not null)
            fields["certSANs"] = JsonTree.Strings(present.Spec.CertSANs.Union([kept], StringComparer.Ordinal));
        var metadata = new JsonObject
        {
            ["resourceVersion"] = present.Metadata.ResourceVersion,
            ["annotations"] = new JsonObject { [EndpointMove.PartialAnnotation] = isPartial ? to : null },
        };
        var patch = new JsonObject { ["metadata"] = metadata, ["spec"] = fields };
        return await api.MergePatchAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, patch, cancellationToken);
    }

    private async Task<string?> MissingAsync(string to, CancellationToken cancellationToken)
    {
        var controlPlane = await _objects.ControlPlaneAsync(cancellationToken);
        if (controlPlane.Spec.ControlPlaneEndpoint != to)
        {
            throw new CpctlException(
                ExitCode.Failed,
                $"the spec no longer requests {to}",
                "somebody else has changed spec.controlPlaneEndpoint",
                "If a GitOps tool applies the ControlPlane, change the endpoint in its file."
            );
        }

        if (controlPlane.Status is not { } status || RolloutReportBuilder.PendingGeneration(controlPlane) is not null)
            return "waiting for the operator";

        // Wait until all ready nodes run the latest revision. The Ready condition is no substitute: it would also wait for lost nodes.
        if (
            status.Endpoint != to
            || status.Nodes.Any(node => node.Ready && node.CurrentRevision != status.LatestRevision)
            || status.Nodes.All(node => node.CurrentRevision != status.LatestRevision)
        )
        {
            return status.Conditions.FirstOrDefault(condition => condition.Type == ConditionTypes.Ready)?.Message ?? "waiting for nodes";
        }

        return ClusterInfo.ServerOf(await InfoAsync(cancellationToken)) == $"https://{to}"
            ? null
            : "waiting for ConfigMap kube-public/cluster-info";
    }

    private Task<ConfigMap?> InfoAsync(CancellationToken cancellationToken) =>
        api.TryGetAsync(ResourceTypes.ConfigMaps, ClusterInfo.Namespace, ClusterInfo.Name, cancellationToken);
}
