using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Import;

/// <summary>Reads the keys from an EncryptionConfiguration (kube-apiserver's <c>--encryption-provider-config</c> file).</summary>
public static class EncryptionConfigReader
{
    private static readonly (string Name, EncryptionProvider Provider)[] Providers =
    [
        ("aescbc", EncryptionProvider.Aescbc),
        ("aesgcm", EncryptionProvider.Aesgcm),
        ("secretbox", EncryptionProvider.Secretbox),
    ];

    /// <param name="file">The file's path, for messages.</param>
    /// <param name="text">YAML, or JSON.</param>
    /// <returns>
    /// The distinct keys in file order. KMS providers are skipped because their keys are not in the file; the data that they encrypted
    /// stays unreadable.
    /// </returns>
    public static ImportedEncryptionKeys Parse(string file, string text)
    {
        try
        {
            return Yaml.Read(text) is JsonObject root && (string?)root["kind"] is "EncryptionConfiguration" or "EncryptionConfig"
                ? Keys(file, root)
                : new ImportedEncryptionKeys([], [$"{file}: it is not an EncryptionConfiguration"]);
        }
        catch (YamlFormatException e)
        {
            return new ImportedEncryptionKeys([], [$"{file}: line {e.Position.Line}: {e.Message}"]);
        }
        catch (InvalidOperationException)
        {
            // Omit the exception's message, which may quote a secret from the file.
            return new ImportedEncryptionKeys([], [$"{file}: a field has the wrong type for an EncryptionConfiguration"]);
        }
    }

    private static ImportedEncryptionKeys Keys(string file, JsonNode root)
    {
        var (keys, problems, uses) = (new List<EncryptionKey>(), new List<string>(), new List<EncryptionProviderEntry>());
        foreach (var entry in List(root["resources"]))
        {
            var providers = (
                from provider in List(entry?["providers"])
                from kind in provider?.AsObject() ?? []
                where kind.Value is not null
                from key in List(kind.Value["keys"]) is { Count: > 0 } list ? [.. list] : new JsonNode?[] { null }
                select (Name: kind.Key, Key: Read(file, kind.Key, key, keys, problems))
            ).ToList();
            uses.AddRange(
                from resource in List(entry?["resources"])
                from provider in providers
                select new EncryptionProviderEntry($"{resource}", provider.Name, provider.Key)
            );
        }

        return new ImportedEncryptionKeys(keys, problems) { Uses = uses };
    }

    /// <summary>Reads one encryption key, and adds it to <paramref name="keys"/> unless that list already has it.</summary>
    /// <returns>The key; null if the provider has no keys or the key is unusable.</returns>
    private static EncryptionKey? Read(string file, string name, JsonNode? key, List<EncryptionKey> keys, List<string> problems)
    {
        if (key is null || Array.Find(Providers, known => known.Name == name) is not { Name: not null, Provider: var provider })
            return null;

        var (keyName, secret) = ((string?)key["name"] ?? "", new byte[64]);
        var isText = Convert.TryFromBase64String((string?)key["secret"] ?? "", secret, out var length);
        if (keyName.Length == 0 || !isText || !EncryptionKey.IsSize(provider, length))
        {
            var fault = keyName.Length == 0 ? "it has no name" : "its secret is not valid base64 or has the wrong length for the provider";
            problems.Add($"{file}: key \"{keyName}\" of {name}: {fault}");
            return null;
        }

        var found = keys.Find(known =>
            known.Provider == provider && known.Name == keyName && known.Secret.AsSpan().SequenceEqual(secret.AsSpan(0, length))
        );
        if (found is null)
            keys.Add(found = new EncryptionKey(keyName, provider, secret[..length]));
        return found;
    }

    private static JsonArray List(JsonNode? node) => node?.AsArray() ?? [];
}

/// <summary>The keys that <see cref="EncryptionConfigReader"/> read from an EncryptionConfiguration, and their problems.</summary>
/// <param name="Keys">In the file's order.</param>
/// <param name="Problems">One sentence per problem. The import must not proceed unless this is empty.</param>
public sealed record ImportedEncryptionKeys(IReadOnlyList<EncryptionKey> Keys, IReadOnlyList<string> Problems)
{
    /// <summary>The empty result, used when no EncryptionConfiguration was given.</summary>
    public static ImportedEncryptionKeys None { get; } = new([], []);

    /// <summary>The providers of every resource, in file order. A resource's first provider is used for writes.</summary>
    public IReadOnlyList<EncryptionProviderEntry> Uses { get; init; } = [];

    public IEnumerable<EncryptionProviderEntry> Writers => Uses.DistinctBy(use => use.Resource, StringComparer.Ordinal);

    /// <summary>
    /// Arranges the imported keys so that cpctl's API servers encrypt and decrypt exactly like the existing API servers. Both can then
    /// share one etcd.
    /// </summary>
    /// <exception cref="InvalidDataException">cpctl cannot express this configuration; the message has the remedy.</exception>
    public EncryptionKeys InUse()
    {
        if (Uses.FirstOrDefault(use => use is { Key: null, Encrypts: true }) is { } other)
            throw new InvalidDataException($"{other.Resource} has the provider {other.Provider}: change to a local key first");
        if (Uses.FirstOrDefault(use => use.Resource.Contains('*', StringComparison.Ordinal)) is { } pattern)
            throw new InvalidDataException($"the encryption configuration has the pattern {pattern.Resource}: name each resource");

        var active = Writers.FirstOrDefault(use => use.Resource == EncryptionKeys.Secrets)?.Key;
        // Find a resource that cpctl would encrypt differently than now: cpctl uses its one active key for every resource that lists it.
        var odd = Writers.FirstOrDefault(use => use.Key != active && (use.Encrypts || ResourcesOf(active).Contains(use.Resource)));
        return odd is not null
            ? throw new InvalidDataException($"{odd.Resource} and secrets are written with different keys: give both the same first key")
            : new EncryptionKeys
            {
                Active = active is null ? EncryptionKey.None : Scoped(active),
                Retired = [.. Keys.Where(key => key != active).Select(Scoped)],
            };

        EncryptionKey Scoped(EncryptionKey key) => new(key.Name, key.Provider, key.Secret) { Resources = [.. ResourcesOf(key)] };
    }

    private SortedSet<string> ResourcesOf(EncryptionKey? key) =>
        new(Uses.Where(use => use.Key == key).Select(use => use.Resource).Except([EncryptionKeys.Secrets]), StringComparer.Ordinal);
}

/// <param name="Resource">A name such as "secrets", or a pattern such as "*.*".</param>
/// <param name="Key">The provider's encryption key; null for the providers identity and kms.</param>
public sealed record EncryptionProviderEntry(string Resource, string Provider, EncryptionKey? Key)
{
    /// <summary>The provider that does not encrypt.</summary>
    public const string NoEncryption = "identity";

    public bool Encrypts => Provider != NoEncryption;
}
