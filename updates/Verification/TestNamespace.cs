using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;

namespace Cpctl.Updates.Verification;

/// <summary>The temporary namespace that holds all objects of a verification.</summary>
internal sealed class TestNamespace(IKubernetesClient api, Namespace own, TimeProvider time)
{
    private const string Prefix = "cpctl-verify-";
    private const string Label = "cpctl.dev/verify";

    /// <summary>The age at which a namespace counts as abandoned; no verification takes this long.</summary>
    private static readonly TimeSpan Abandoned = TimeSpan.FromHours(1);

    /// <summary>
    /// The time limit for deleting the namespace. It must fit into the ten seconds that the process has to exit after Ctrl-C.
    /// </summary>
    private static readonly TimeSpan DeletionLimit = TimeSpan.FromSeconds(5);

    public string Name => own.Metadata.Name!;

    public static async Task<TestNamespace> CreateAsync(IKubernetesClient api, TimeProvider time, CancellationToken cancellationToken)
    {
        var meta = new ObjectMeta
        {
            GenerateName = Prefix,
            Labels = new Dictionary<string, string> { [Label] = "true" },
        };
        return new TestNamespace(
            api,
            await api.CreateAsync(ResourceTypes.Namespaces, new Namespace { Metadata = meta }, cancellationToken),
            time
        );
    }

    /// <summary>Deletes the namespace and any that earlier runs abandoned. Kubernetes then deletes their contents.</summary>
    public async Task<CheckFindings> DeleteAsync()
    {
        using var limited = new TimeoutToken(DeletionLimit, time, CancellationToken.None);
        try
        {
            await api.DeleteAsync(ResourceTypes.Namespaces, null, Name, limited.Token);
            var left = LeftBehind(await api.ListAllAsync(ResourceTypes.Namespaces, null, Label, limited.Token), own);
            foreach (var name in left)
                await api.DeleteAsync(ResourceTypes.Namespaces, null, name, limited.Token);

            return CheckFindings.Of(
                $"namespace {Name} is being deleted{(left.Count > 0 ? $", and {string.Join(", ", left)} of earlier runs" : "")}"
            );
        }
        catch (Exception e) when (e is KubernetesApiException or KubernetesTransportException or OperationCanceledException)
        {
            return CheckFindings.Failed($"namespace {Name} is not deleted: {e.Message}", $"Delete it: `kubectl delete namespace {Name}`.");
        }
    }

    /// <summary>
    /// The namespaces that were already abandoned when <paramref name="own"/> was created. Both times come from the API server's clock.
    /// </summary>
    internal static IReadOnlyList<string> LeftBehind(IEnumerable<Namespace> all, Namespace own) =>
        [
            .. from one in all
            let meta = one.Metadata
            where
                meta.Name?.StartsWith(Prefix, StringComparison.Ordinal) == true
                && meta.Labels?.ContainsKey(Label) == true
                && meta.DeletionTimestamp is null
                && own.Metadata.CreationTimestamp - meta.CreationTimestamp > Abandoned
            select meta.Name!,
        ];
}
