using System.IO.Enumeration;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal.Cri;

namespace Cpctl.NodeLocal.Registries;

/// <summary>
/// Credentials for registries in the format of Docker's config.json, which the kubelet reads from /var/lib/kubelet/config.json, too.
/// Like the kubelet, nodes ignore credential helpers (credsStore, credHelpers); only <c>cpctl release</c> runs them.
/// </summary>
public sealed class DockerConfigCredentials
{
    private const string DockerHub = "docker.io";

    private readonly IReadOnlyList<(string Prefix, RegistryCredentials Credentials)> _entries;
    private readonly JsonObject _file;

    internal DockerConfigCredentials(JsonObject file)
    {
        _file = file;
        Auths = file["auths"] as JsonObject ?? [];
        _entries =
        [
            .. Auths
                .Select(pair => (Prefix: Prefix(pair.Key), Credentials: Of(pair.Value)))
                .Where(entry => entry.Credentials != new RegistryCredentials()),
        ];
    }

    /// <summary>Credentials by registry, as the file has them.</summary>
    internal JsonObject Auths { get; }

    /// <summary>The credentials as config.json text. This is a secret.</summary>
    public string Text => new JsonObject { ["auths"] = Auths.DeepClone() }.ToJsonString();

    /// <param name="withHelpers">Whether the caller runs credential helpers. If so, a file that only names a helper is accepted.</param>
    /// <exception cref="CpctlException">Exit code 2: the file can't be read, or holds no credentials.</exception>
    public static DockerConfigCredentials Read(string file, bool withHelpers = false)
    {
        try
        {
            return Parse(File.ReadAllText(file), withHelpers);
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
    /// Returns the credentials for an image. A registry may have several entries for different paths; the longest matching one wins. In an
    /// entry, * is a wildcard within one label of the host name.
    /// </summary>
    /// <returns>Null when there are none.</returns>
    public RegistryCredentials? For(string image)
    {
        var repository = Normalised(ImageName.Repository(image));
        return _entries
            .Where(entry => Fits(entry.Prefix, repository))
            .OrderByDescending(entry => entry.Prefix.Length)
            .Select(entry => entry.Credentials)
            .FirstOrDefault();
    }

    /// <summary>The credential helper for the image's registry: the one in credHelpers, else credsStore.</summary>
    /// <returns>The helper's name without "docker-credential-", and the server address to ask it for; null if there is no helper.</returns>
    public (string Helper, string Server)? HelperFor(string image)
    {
        var registry = Split(ImageName.Repository(image)).Host;
        var own = (_file["credHelpers"] as JsonObject ?? []).FirstOrDefault(pair => Prefix(pair.Key) == Normalised(registry));
        return TextOf(own.Key is null ? _file["credsStore"] : own.Value) is { } helper
            ? (helper, Normalised(registry) == $"{DockerHub}/" ? "https://index.docker.io/v1/" : registry)
            : null;
    }

    /// <exception cref="JsonException">The text is not JSON.</exception>
    /// <exception cref="InvalidDataException">The JSON has another structure, or no credentials.</exception>
    public static DockerConfigCredentials Parse(string text, bool withHelpers = false)
    {
        var json = StrictJson.Parse(text) as JsonObject ?? [];
        var file = new DockerConfigCredentials(json);
        var namesHelper = TextOf(json["credsStore"]) is not null || json["credHelpers"] is JsonObject { Count: > 0 };
        return file._entries.Count > 0 || (withHelpers && namesHelper)
            ? file
            : throw new InvalidDataException(
                namesHelper ? "it leaves the credentials to a program (credsStore, credHelpers), and nodes can't run that"
                : json["auths"] is JsonObject ? "no registry in it has credentials"
                : "it has no object \"auths\""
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

    // Normalizes a registry key of config.json, such as "https://index.docker.io/v1/", which docker login writes for Docker Hub.
    private static string Prefix(string registry)
    {
        var scheme = registry.IndexOf("://", StringComparison.Ordinal);
        var name = (scheme < 0 ? registry : registry[(scheme + 3)..]).TrimEnd('/');
        if (name.EndsWith("/v1", StringComparison.Ordinal) || name.EndsWith("/v2", StringComparison.Ordinal))
            name = name[..^3];
        return Normalised(name);
    }

    /// <summary>
    /// Normalizes a registry name for comparison: lower-case host, no port 443, one name for Docker Hub, and a trailing slash.
    /// </summary>
    private static string Normalised(string name)
    {
        var (host, path) = Split(name + "/");
        host = (host.EndsWith(":443", StringComparison.Ordinal) ? host[..^4] : host).ToLowerInvariant();
        return (host is "index.docker.io" or "registry-1.docker.io" ? DockerHub : host) + path;
    }

    private static RegistryCredentials Of(JsonNode? entry)
    {
        // Docker and the kubelet prefer auth to username and password.
        var auth = Field("auth");
        return new RegistryCredentials
        {
            Username = auth is null ? Field("username") : null,
            Password = auth is null ? Field("password") : null,
            Auth = auth,
            IdentityToken = Field("identitytoken"),
            RegistryToken = Field("registrytoken"),
        };

        // Match field names in any case, as Go does, because tools write "identityToken" or "Username".
        string? Field(string name) =>
            TextOf((entry as JsonObject)?.LastOrDefault(pair => pair.Key.Equals(name, StringComparison.OrdinalIgnoreCase)).Value);
    }

    private static string? TextOf(JsonNode? node) =>
        node is JsonValue value && value.TryGetValue<string>(out var text) && text.Length > 0 ? text : null;
}
