using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.NodeLocal;
using Cpctl.Pki.Signers;

namespace Cpctl.Agent.Tests.Rotation;

/// <summary>What an API server reads only when it starts.</summary>
/// <param name="Providers">By resource, names of encryption keys, and <see cref="Plain"/> for none; the first writes, all read.</param>
/// <param name="KmsEndpoints">Of the KMS plugins without which it does not get ready.</param>
/// <param name="Accepts">Public keys of service-account tokens, PEM.</param>
/// <param name="SignsWith">The public half of the one that it signs tokens with, PEM.</param>
internal sealed record LoadedKeys(
    IReadOnlyDictionary<string, IReadOnlyList<string>> Providers,
    IReadOnlyList<string> KmsEndpoints,
    IReadOnlyList<string> Accepts,
    string SignsWith
)
{
    public const string Plain = "";
    private const string PemEnd = "-----END PUBLIC KEY-----\n";

    /// <summary>The names of the keys that decrypt Secrets; the first one also encrypts.</summary>
    public IReadOnlyList<string> Decrypts => [.. ProvidersOf("secrets").Where(name => name != Plain)];

    /// <summary>
    /// Returns the encryption providers of a resource. A resource that the configuration does not name is stored unencrypted.
    /// </summary>
    public IReadOnlyList<string> ProvidersOf(string resource) => Providers.GetValueOrDefault(resource, [Plain]);

    /// <param name="paths">The node's.</param>
    /// <param name="encryption">The directory that the API server sees as that of its EncryptionConfiguration.</param>
    public static LoadedKeys Read(NodePaths paths, string encryption) =>
        new(
            ReadProviders(Yaml.Read(File.ReadAllText(Path.Combine(encryption, "config.yaml")))!),
            [
                .. File.ReadLines(Path.Combine(encryption, "config.yaml"))
                    .Where(line => line.Contains("endpoint: ", StringComparison.Ordinal))
                    .Select(line => line.Split(' ')[^1]),
            ],
            [
                .. File.ReadAllText(Path.Combine(paths.PkiDirectory, "sa.pub"))
                    .Split(PemEnd, StringSplitOptions.RemoveEmptyEntries)
                    .Select(pem => pem + PemEnd),
            ],
            PrivateKey.FromPem(File.ReadAllText(Path.Combine(paths.PkiDirectory, "sa.key"))).PublicKeyPem()
        );

    private static Dictionary<string, IReadOnlyList<string>> ReadProviders(JsonNode configuration)
    {
        var providers = new Dictionary<string, IReadOnlyList<string>>(StringComparer.Ordinal);
        foreach (var entry in configuration["resources"]!.AsArray())
        {
            string[] names =
            [
                .. entry!["providers"]!
                    .AsArray()
                    .Select(provider =>
                        (string?)provider!["secretbox"]?["keys"]![0]!["name"] ?? (string?)provider["kms"]?["name"] ?? Plain
                    ),
            ];
            foreach (var resource in entry["resources"]!.AsArray())
                providers.Add((string)resource!, names);
        }

        return providers;
    }
}
