using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Cpctl.KubeClient;

namespace Cpctl.ApiModel;

/// <summary>
/// An EncryptionConfiguration. No cipher runs: a value starts with a seal, which is the key's real prefix and a hash of its secret, and a
/// server reads only the values whose seal it has.
/// </summary>
public sealed class EncryptionProviders(JsonNode? configuration)
{
    private static readonly string[] Plain = [""];

    private readonly Dictionary<string, string[]> _seals = (configuration?["resources"]?.AsArray() ?? [])
        .SelectMany(entry => entry!["resources"]!.AsArray().Select(name => (Name: (string)name!, Providers: entry["providers"]!.AsArray())))
        .ToDictionary(entry => entry.Name, entry => entry.Providers.SelectMany(Seals).ToArray(), StringComparer.Ordinal);

    public string SealOf(ResourceKind kind) => _seals.GetValueOrDefault(kind.FullName, Plain)[0];

    /// <exception cref="KubernetesApiException">The server lacks the value's key.</exception>
    public StoredObject Open(ResourceKind kind, StoredValue value) =>
        CanOpen(kind, value)
            ? StoredObject.Of(value)
            : throw new KubernetesApiException(
                HttpStatusCode.InternalServerError,
                "InternalError",
                $"Internal error occurred: unable to transform key \"{value.Key}\": no matching prefix found"
            );

    /// <summary>Returns the name of a key that a stored Secret, or an object of another encrypted built-in kind, needs in vain.</summary>
    public string? MissingKey(KeyStore store) =>
        ResourceKind
            .BuiltIn.Values.Where(kind => kind.Plural == "secrets" || _seals.ContainsKey(kind.FullName))
            .SelectMany(kind => store.Range(kind.Folder).Where(value => !CanOpen(kind, value)))
            .Select(value => StoredObject.Of(value).Seal.Split(':').ElementAtOrDefault(4) ?? "identity")
            .FirstOrDefault();

    private static IEnumerable<string> Seals(JsonNode? provider)
    {
        var (name, settings) = provider!.AsObject().First();
        return name switch
        {
            "identity" => Plain,
            "kms" => [$"k8s:enc:kms:v2:{settings!["name"]}:"],
            _ => settings!["keys"]!.AsArray().Select(key => $"k8s:enc:{name}:v1:{key!["name"]}:{Hash($"{key["secret"]}")}"),
        };
    }

    private static string Hash(string secret) => Convert.ToHexString(SHA256.HashData(Encoding.ASCII.GetBytes(secret)))[..8];

    private bool CanOpen(ResourceKind kind, StoredValue value) =>
        Array.IndexOf(_seals.GetValueOrDefault(kind.FullName, Plain), StoredObject.Of(value).Seal) >= 0;
}
