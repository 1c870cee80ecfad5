using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Import;

/// <summary>Reads the keys out of an EncryptionConfiguration, as kube-apiserver's <c>--encryption-provider-config</c> names it.</summary>
public static class EncryptionFile
{
    private static readonly (string Name, EncryptionProvider Provider)[] Providers =
    [
        ("aescbc", EncryptionProvider.Aescbc),
        ("aesgcm", EncryptionProvider.Aesgcm),
        ("secretbox", EncryptionProvider.Secretbox),
    ];

    /// <param name="file">Its path, for messages.</param>
    /// <param name="text">YAML, or JSON.</param>
    /// <returns>
    /// The distinct keys in file order. KMS providers are skipped because their keys are not in the file; the data that they encrypted
    /// stays unreadable.
    /// </returns>
    public static EncryptionImport Parse(string file, string text)
    {
        try
        {
            return Yaml.Read(text) is JsonObject root && (string?)root["kind"] is "EncryptionConfiguration" or "EncryptionConfig"
                ? Keys(file, root)
                : new EncryptionImport([], [$"{file}: it is not an EncryptionConfiguration"]);
        }
        catch (YamlFormatException e)
        {
            return new EncryptionImport([], [$"{file}: {e.Message}"]);
        }
        catch (InvalidOperationException)
        {
            // Omit the exception's message, which may quote a secret from the file.
            return new EncryptionImport([], [$"{file}: a field has the wrong type for an EncryptionConfiguration"]);
        }
    }

    private static EncryptionImport Keys(string file, JsonNode root)
    {
        var (keys, problems) = (new List<EncryptionKey>(), new List<string>());
        foreach (var entry in List(root["resources"]).SelectMany(resource => List(resource?["providers"])))
        {
            foreach (var (name, provider) in Providers)
            {
                foreach (var key in List(entry?[name]?["keys"]))
                    Add(file, name, provider, key, keys, problems);
            }
        }

        return new EncryptionImport(keys, problems);
    }

    private static void Add(
        string file,
        string name,
        EncryptionProvider provider,
        JsonNode? key,
        List<EncryptionKey> keys,
        List<string> problems
    )
    {
        var (keyName, secret) = ((string?)key?["name"] ?? "", new byte[64]);
        var isText = Convert.TryFromBase64String((string?)key?["secret"] ?? "", secret, out var length);
        if (keyName.Length == 0 || !isText || !EncryptionKey.IsSize(provider, length))
        {
            var fault = keyName.Length == 0 ? "it has no name" : "its secret is not valid base64 or has the wrong length for the provider";
            problems.Add($"{file}: key \"{keyName}\" of {name}: {fault}");
            return;
        }

        var found = new EncryptionKey(keyName, provider, secret[..length]);
        if (!keys.Any(known => known.Provider == provider && known.Name == keyName && known.Secret.AsSpan().SequenceEqual(found.Secret)))
            keys.Add(found);
    }

    private static JsonArray List(JsonNode? node) => node?.AsArray() ?? [];
}

/// <summary>The keys that <see cref="EncryptionFile"/> read from an EncryptionConfiguration, and their problems.</summary>
/// <param name="Keys">In the file's order.</param>
/// <param name="Problems">One sentence per problem. The import must not proceed unless this is empty.</param>
public sealed record EncryptionImport(IReadOnlyList<EncryptionKey> Keys, IReadOnlyList<string> Problems)
{
    /// <summary>The empty result, used when no EncryptionConfiguration was given.</summary>
    public static EncryptionImport None { get; } = new([], []);
}
