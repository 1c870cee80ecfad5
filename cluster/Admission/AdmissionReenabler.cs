using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;

namespace Cpctl.Cluster.Admission;

/// <summary>
/// Re-enables the webhooks and admission policies that a restore or recovery relaxed (made fail open or only warn). A webhook that does not
/// answer stays relaxed, and is reported as a notice in the status. Runs in the leading operator.
/// </summary>
/// <param name="client">A client with the operator's permissions, used for reads.</param>
/// <param name="administrate">Runs work with a short-lived client that may change admission.</param>
public sealed class AdmissionReenabler(IKubernetesClient client, Func<Func<IKubernetesClient, Task>, Task> administrate, TimeProvider time)
    : IController
{
    private const string Activity = "enforcing relaxed admission";

    /// <summary>
    /// How long a relaxed webhook must keep answering before it is enforced again. Kubelets and kube-proxy can take two minutes to notice a
    /// restore, so an earlier answer may come from a pod that is not in the restored data and will soon be stopped. A relaxed policy
    /// binding waits equally long, so that the node can register and start its pods.
    /// </summary>
    private static readonly TimeSpan Hold = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan RoundLimit = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan BusyInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan IdleInterval = TimeSpan.FromSeconds(30);

    /// <summary>For each relaxed webhook configuration or policy binding, the time from which all its webhooks have answered.</summary>
    private Dictionary<string, long> _answering = [];

    public static ControllerAccessDeclaration Declaration { get; } =
        new(
            "admission",
            Reads: ["Service"],
            Writes:
            [
                new(
                    [.. AdmissionRelaxation.Kinds.Select(kind => kind.Kind)],
                    ControllerWriteScope.AnyName,
                    ["metadata", "spec", "webhooks"],
                    "the values from before a [recovery](restore.md#admission-webhooks-and-policies)"
                )
                {
                    Subset = "that is relaxed",
                },
            ]
        );

    public string Name => Declaration.Name;

    /// <summary>Probes the webhook with the given clientConfig. Returns why it does not answer; null if it does.</summary>
    internal Func<IKubernetesClient, JsonNode, CancellationToken, Task<string?>> Probe { get; init; } = WebhookProbe.FaultAsync;

    public Task RunAsync(CancellationToken cancellationToken) =>
        new PeriodicLoop(Name, time) { Limit = RoundLimit }.RunAsync(RoundAsync, cancellationToken);

    /// <returns>The delay before the relaxed webhooks and policies are checked again.</returns>
    internal async Task<TimeSpan> RoundAsync(CancellationToken cancellationToken)
    {
        // Clear the timers now and store them again at the end: if this pass throws, it is unknown whether the webhooks kept answering.
        var (before, answering, problems) = (_answering, new Dictionary<string, long>(), new List<string>());
        _answering = [];
        foreach (var kind in AdmissionRelaxation.Kinds)
        {
            foreach (var stored in await AdmissionRelaxation.ListAsync(client, kind, AdmissionRelaxPatches.Selector, cancellationToken))
            {
                var name = $"{kind.Kind} {stored.Metadata.Name}";
                var since = before.GetValueOrDefault(name, time.GetTimestamp());
                if (await FaultAsync(stored, cancellationToken) is { } fault)
                {
                    problems.Add($"{name} still fails open: {fault}");
                }
                else if (time.GetElapsedTime(since) < Hold)
                {
                    answering[name] = since;
                }
                else if (await EnforceAsync(kind, stored, cancellationToken) is { } refusal)
                {
                    answering[name] = since;
                    problems.Add($"{name} stays relaxed: {refusal}");
                }
            }
        }

        _answering = answering;
        Report(problems);
        return answering.Count + problems.Count > 0 ? BusyInterval : IdleInterval;
    }

    private static void Report(List<string> problems)
    {
        if (problems.Count == 0)
        {
            FailureTracker.Current?.Succeeded(Activity);
            return;
        }

        var remedy = $"Start the webhook's server. Or apply the object again yourself, and remove its label {AdmissionRelaxPatches.Key}.";
        FailureTracker.Current?.Notice(Activity, new FailingActivityStatus { Error = string.Join("; ", problems), Remedy = remedy });
    }

    /// <returns>Why the webhook configuration or policy binding stays relaxed; null if it is enforced again.</returns>
    private async Task<string?> EnforceAsync(
        ResourceType<AdmissionWebhookOrPolicy> kind,
        AdmissionWebhookOrPolicy stored,
        CancellationToken cancellationToken
    )
    {
        if (AdmissionRelaxPatches.Undo(stored) is not { } patch)
            return $"its annotation {AdmissionRelaxPatches.Key} can't be read";
        try
        {
            await administrate(admin => admin.MergePatchAsync(kind, null, stored.Metadata.Name!, patch, cancellationToken));
            return null;
        }
        catch (KubernetesApiException e)
        {
            return e.Message;
        }
    }

    private async Task<string?> FaultAsync(AdmissionWebhookOrPolicy stored, CancellationToken cancellationToken)
    {
        foreach (var webhook in AdmissionRelaxPatches.Webhooks(stored))
        {
            if (await Probe(client, webhook["clientConfig"]!, cancellationToken) is { } fault)
                return $"{webhook["name"]} does not answer: {fault}";
        }

        return null;
    }
}
