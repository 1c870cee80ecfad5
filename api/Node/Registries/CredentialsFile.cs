using System.IO.Enumeration;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Node.Cri;

namespace Cpctl.Api.Node.Registries;

/// <summary>
/// Credentials for registries in the format of Docker's config.json, which the kubelet reads from /var/lib/kubelet/config.json, too.
/// Programs that keep credentials (credsStore, credHelpers) are not asked, as the kubelet does not ask them.
/// </summary>
public sealed class CredentialsFile
{
    private readonly IReadOnlyList<(string Prefix, RegistryCredentials Credentials)> _entries;

    private CredentialsFile(JsonObject auths, IReadOnlyList<(string Prefix, RegistryCredentials Credentials)> entries) =>
        (Auths, _entries) = (auths, entries);

    /// <summary>Credentials by registry, as the file has them.</summary>
    internal JsonObject Auths { get; }

    /// <summary>The credentials in the format that they were read from: a secret.</summary>
    public string Text => new JsonObject { ["auths"] = Auths.DeepClone() }.ToJsonString();

    /// <exception cref="CpctlException">Bad input (2): it can't be read, or holds no credentials.</exception>
    public static CredentialsFile Read(string file)
    {
        try
        {
            return Parse(File.ReadAllText(file));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or JsonException or InvalidDataException)
        {
            throw new CpctlException(
                ExitCode.BadInput,
                $"no credentials can be read from {file}",
                e.Message,
                """Its form is that of Docker's config.json: {"auths": {"registry.example.org": {"auth": "USER:PASSWORD in base64"}}}.""",
                e
            );
        }
    }

    /// <summary>
    /// Those of the longest name that the image's begins with: a registry may have several, by path. * stands for a part of a host's name.
    /// </summary>
    /// <returns>Null when there are none.</returns>
    public RegistryCredentials? For(string image)
    {
        var repository = ImageName.Repository(image) + "/";
        return _entries
            .Where(entry => Fits(entry.Prefix, repository))
            .OrderByDescending(entry => entry.Prefix.Length)
            .Select(entry => entry.Credentials)
            .FirstOrDefault();
    }

    /// <exception cref="JsonException">It is no JSON.</exception>
    /// <exception cref="InvalidDataException">It has another form, or no credentials.</exception>
    public static CredentialsFile Parse(string text)
    {
        var auths =
            (StrictJson.Parse(text) as JsonObject)?["auths"] as JsonObject ?? throw new InvalidDataException("it has no object \"auths\"");
        var entries = auths
            .Select(pair => (Prefix: Prefix(pair.Key), Credentials: Of(pair.Value)))
            .Where(entry => entry.Credentials != new RegistryCredentials())
            .ToList();
        return entries.Count > 0
            ? new CredentialsFile(auths, entries)
            : throw new InvalidDataException(
                "no registry in it has credentials; those that a program keeps (credsStore, credHelpers) are not supported"
            );
    }

    private static bool Fits(string prefix, string repository)
    {
        if (repository.StartsWith(prefix, StringComparison.Ordinal))
            return true;
        var (pattern, path) = Split(prefix);
        if (!pattern.Contains('*', StringComparison.Ordinal))
            return false;
        var (host, rest) = Split(repository);
        var (expected, parts) = (pattern.Split('.'), host.Split('.'));
        return expected.Length == parts.Length
            && rest.StartsWith(path, StringComparison.Ordinal)
            && expected.Zip(parts).All(pair => FileSystemName.MatchesSimpleExpression(pair.First, pair.Second, ignoreCase: false));
    }

    private static (string Host, string Path) Split(string name)
    {
        var slash = name.IndexOf('/', StringComparison.Ordinal);
        return (name[..slash], name[slash..]);
    }

    // "https://index.docker.io/v1/" is what docker login writes for its default registry.
    private static string Prefix(string registry)
    {
        var scheme = registry.IndexOf("://", StringComparison.Ordinal);
        var name = (scheme < 0 ? registry : registry[(scheme + 3)..]).TrimEnd('/');
        if (name.EndsWith("/v1", StringComparison.Ordinal) || name.EndsWith("/v2", StringComparison.Ordinal))
            name = name[..^3];
        return (name == "index.docker.io" ? "docker.io" : name) + "/";
    }

    private static RegistryCredentials Of(JsonNode? entry)
    {
        return new RegistryCredentials
        {
            Username = Text("username"),
            Password = Text("password"),
            Auth = Text("auth"),
            IdentityToken = Text("identitytoken"),
            RegistryToken = Text("registrytoken"),
        };

        string? Text(string field) =>
            (entry as JsonObject)?[field] is JsonValue value && value.TryGetValue<string>(out var text) && text.Length > 0 ? text : null;
    }
}
