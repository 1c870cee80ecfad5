using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;

namespace Cpctl.Machines.Configuration;

/// <summary>Reads the Secrets that supply the content of machine files. A Secret is fetched again only when it has changed.</summary>
/// <param name="cache">Secrets of cpctl's namespace, without their data.</param>
internal sealed class MachineSecretCache(IKubernetesClient client, Informer<Secret> cache)
{
    private Dictionary<string, Secret> _read = new(StringComparer.Ordinal);

    public static IEnumerable<string> NamedBy(NodePool pool) =>
        (pool.Spec.Machine?.Files ?? []).Select(file => file.Secret?.Name).OfType<string>();

    /// <summary>Returns the value of the referenced Secret key; null when the Secret or the key does not exist.</summary>
    public static byte[]? Content(SecretKeyReference source, IReadOnlyDictionary<string, Secret> secrets) =>
        secrets.GetValueOrDefault(source.Name)?.Data?.GetValueOrDefault(source.Key);

    /// <summary>The content of each file whose Secret and key exist, by path.</summary>
    public static Dictionary<string, byte[]> Files(MachineSpec machine, IReadOnlyDictionary<string, Secret> secrets)
    {
        var files = new Dictionary<string, byte[]>(StringComparer.Ordinal);
        foreach (var file in machine.Files)
        {
            if (file.Secret is { } source && Content(source, secrets) is { } content)
                files[file.Path] = content;
        }

        return files;
    }

    /// <summary>Fetches the existing Secrets that the pools reference, by name.</summary>
    public async Task<IReadOnlyDictionary<string, Secret>> ReadAsync(IEnumerable<NodePool> pools, CancellationToken cancellationToken)
    {
        var secrets = new Dictionary<string, Secret>(StringComparer.Ordinal);
        foreach (var name in pools.SelectMany(NamedBy).Distinct(StringComparer.Ordinal))
        {
            var secret = _read.GetValueOrDefault(name);
            if (secret?.Metadata.ResourceVersion != cache.Get(WellKnownNames.SystemNamespace, name)?.Metadata.ResourceVersion)
                secret = await client.TryGetAsync(ResourceTypes.Secrets, WellKnownNames.SystemNamespace, name, cancellationToken);
            if (secret is not null)
                secrets[name] = secret;
        }

        return _read = secrets;
    }
}
