using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Resilience;

namespace Cpctl.Pki.Leaves;

/// <summary>
/// <c>cpctl certs renew</c>: writes the request into the ControlPlaneNodes and waits until the agents have carried it out.
/// </summary>
/// <param name="output">Receives the results.</param>
/// <param name="progress">Receives progress messages while waiting.</param>
public sealed class CertificateRenewalRequester(IKubernetesClient api, TimeProvider time, TextWriter output, TextWriter progress)
{
    /// <summary>
    /// How long to wait for the agents to renew. An agent acts within seconds, unless it is installing a control-plane revision.
    /// </summary>
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    /// <param name="node">The node's name; null for every control-plane node.</param>
    /// <param name="name">The certificate's name; null for all that agents renew.</param>
    /// <param name="dryRun">Only says what would be done.</param>
    /// <param name="wait">Waits until the renewal is done.</param>
    /// <param name="cancellationToken">Stops waiting; the requested renewal continues.</param>
    /// <exception cref="CpctlException">There is no such node or certificate (exit code 2), or the wait timed out (1).</exception>
    public async Task RunAsync(string? node, string? name, bool dryRun, bool wait, CancellationToken cancellationToken)
    {
        var selected = CertificateRenewalSelector.Select(
            node,
            name,
            await ApiErrorTranslator.ExplainAsync(() => api.ListAllAsync(ResourceTypes.ControlPlaneNodes, null, null, cancellationToken))
        );
        if (dryRun)
        {
            foreach (var (target, certificates) in selected)
                await SayAsync($"{target} would renew {string.Join(", ", certificates.Select(certificate => certificate.Name))}");
            return;
        }

        var id = CompactTime.Milliseconds(time.GetUtcNow());
        foreach (var (target, _) in selected)
            await RequestAsync(target, id, name, cancellationToken);
        foreach (var (target, _) in selected)
        {
            if (wait)
                await ReportAsync(target, id, name, cancellationToken);
            else
                await SayAsync($"{target} has been asked to renew {name ?? "every certificate that its agent renews"}");
        }
    }

    private Task<ControlPlaneNode> RequestAsync(string node, string id, string? name, CancellationToken cancellationToken)
    {
        var names = name is null ? new JsonArray() : new JsonArray(JsonValue.Create(name));
        var request = new JsonObject { ["id"] = id, ["names"] = names };
        var patch = new JsonObject { ["spec"] = new JsonObject { ["renewCertificates"] = request } };
        return ApiErrorTranslator.ExplainAsync(() =>
            api.MergePatchAsync(ResourceTypes.ControlPlaneNodes, null, node, patch, cancellationToken)
        );
    }

    private async Task ReportAsync(string node, string id, string? name, CancellationToken cancellationToken)
    {
        ControlPlaneNode? seen = null;
        await new ClusterStateWaiter(time, progress).UntilAsync(
            $"{node} to renew its certificates",
            Limit,
            async token =>
            {
                seen = await api.TryGetAsync(ResourceTypes.ControlPlaneNodes, null, node, token);
                return seen?.Status?.RenewedCertificates == id
                    ? null
                    : $"the agent of {node} last reported at "
                        + $"{(seen?.Status?.LastHeartbeat is { } last ? ReadableTime.TimeOfDay(last) : "no time")}";
            },
            "The agent renews them as soon as it can; check with `cpctl certs list`.",
            cancellationToken
        );
        foreach (var certificate in CertificateRenewalSelector.Renewed(seen!, name))
            await SayAsync($"{node} {certificate.Name} is valid to {ReadableTime.Seconds(certificate.NotAfter)}");
    }

    private Task SayAsync(TerminalLine text) => output.WriteLineAsync(text.ToString());
}
