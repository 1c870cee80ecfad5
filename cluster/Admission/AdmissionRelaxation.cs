using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;

namespace Cpctl.Cluster.Admission;

/// <summary>
/// Relaxes the webhooks and admission policies that could keep a recovered cluster from starting, until
/// <see cref="AdmissionReenabler"/> enforces them again. These writes do not pass through any webhook.
/// </summary>
public static class AdmissionRelaxation
{
    private const string Group = "admissionregistration.k8s.io";

    internal static ResourceType<AdmissionWebhookOrPolicy> Policies { get; } =
        new(Group, "v1", "ValidatingAdmissionPolicy", "validatingadmissionpolicies", false);

    internal static ResourceType<AdmissionWebhookOrPolicy> Bindings { get; } =
        new(Group, "v1", "ValidatingAdmissionPolicyBinding", "validatingadmissionpolicybindings", false);

    /// <summary>The kinds that a recovery relaxes. Policy bindings come first, since a policy could deny a webhook's patch.</summary>
    internal static IReadOnlyList<ResourceType<AdmissionWebhookOrPolicy>> Kinds { get; } =
    [
        Bindings,
        new(Group, "v1", "MutatingWebhookConfiguration", "mutatingwebhookconfigurations", false),
        new(Group, "v1", "ValidatingWebhookConfiguration", "validatingwebhookconfigurations", false),
    ];

    /// <summary>Relaxes the webhooks and policies that could block the cluster's start. Safe to repeat.</summary>
    /// <param name="relaxesPolicies">Whether admission policies are relaxed, too.</param>
    /// <param name="report">Receives the kind and name of each relaxed object, including those that an earlier call relaxed.</param>
    public static async Task RunAsync(
        IKubernetesClient admin,
        bool relaxesPolicies,
        Action<string> report,
        CancellationToken cancellationToken
    )
    {
        var requests = new StartupBlockingAdmissionMatcher(
            await admin.ListAllAsync(ResourceTypes.Namespaces, null, null, cancellationToken),
            await admin.GetObjectAsync(ResourceTypes.DaemonSets.Path(null), cancellationToken)
        );
        var policies = await ListAsync(admin, Policies, null, cancellationToken);
        foreach (var kind in Kinds)
        {
            foreach (var stored in await ListAsync(admin, kind, null, cancellationToken))
            {
                var patch = AdmissionRelaxPatches.Relax(stored, part => kind == Bindings ? IsInTheWay(part) : requests.ReachWebhook(part));
                if (patch is not null)
                    await admin.MergePatchAsync(kind, null, stored.Metadata.Name!, patch, cancellationToken);
                if (patch is not null || AdmissionRelaxPatches.IsRelaxed(stored))
                    report($"{kind.Kind} {stored.Metadata.Name}");
            }
        }

        bool IsInTheWay(JsonNode binding) =>
            relaxesPolicies
            && requests.ReachPolicy(policies.FirstOrDefault(one => one.Metadata.Name == (string?)binding["policyName"])?.Spec, binding);
    }

    /// <summary>Lists the objects of a kind; empty if it is not served, like admission policies before Kubernetes 1.30.</summary>
    internal static async Task<IReadOnlyList<AdmissionWebhookOrPolicy>> ListAsync(
        IKubernetesClient client,
        ResourceType<AdmissionWebhookOrPolicy> kind,
        string? selector,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await client.ListAllAsync(kind, null, selector, cancellationToken);
        }
        catch (KubernetesApiException e) when (e.IsNotFound)
        {
            return [];
        }
    }
}
