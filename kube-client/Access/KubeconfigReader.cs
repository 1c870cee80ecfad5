using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.KubeClient.Proxies;

namespace Cpctl.KubeClient.Access;

/// <summary>
/// Reads kubeconfig files, both cpctl's and users'. Several files merge as in kubectl: the first one that defines a name or a current
/// context wins, and paths are relative to the file that contains them.
/// </summary>
internal sealed class KubeconfigReader
{
    private readonly IReadOnlyList<string> _paths;
    private readonly List<string> _files;

    private KubeconfigReader(IReadOnlyList<string> paths)
    {
        _paths = [.. paths.Select(Path.GetFullPath).Distinct(StringComparer.Ordinal)];
        _files = [.. _paths];
    }

    /// <param name="paths">The kubeconfig files. A single file must exist; of several, some may be missing or empty.</param>
    /// <param name="context">The name of the context to use; null for the kubeconfig's current-context.</param>
    public static ClusterConnectionConfig Read(IReadOnlyList<string> paths, string? context)
    {
        try
        {
            return new KubeconfigReader(paths).ReadContext(context);
        }
        catch (Exception ex)
            when (ex is IOException or UnauthorizedAccessException or FormatException or InvalidOperationException or ArgumentException)
        {
            throw Unusable(string.Join(':', paths), ex.Message, ex);
        }
    }

    /// <returns>The kubeconfig's top-level mapping; null if the file is empty.</returns>
    /// <exception cref="FormatException">The text is not YAML.</exception>
    internal static KubeconfigEntry? Parse(string path, string text)
    {
        try
        {
            return KubectlDocumentReader.FirstDocument(text) switch
            {
                null => null,
                JsonObject config => new KubeconfigEntry(config, path, path),
                _ => throw new FormatException($"{path} does not consist of fields such as clusters, users and contexts"),
            };
        }
        catch (YamlFormatException e)
        {
            throw new FormatException($"{path}:{e.Position}: {e.Message}", e);
        }
    }

    private static CpctlException Unusable(string path, string why, Exception? inner = null) =>
        new(
            ExitCode.BadInput,
            $"Can't use the kubeconfig {path}",
            why,
            "Specify a kubeconfig that works with kubectl, with --kubeconfig or KUBECONFIG.",
            inner
        );

    private static KubeconfigEntry Find(IReadOnlyList<KubeconfigEntry> sources, string list, string? name, string inner) =>
        TryFind(sources, list, name, inner) ?? throw new FormatException($"it has no entry \"{name}\" under {list}");

    private static KubeconfigEntry? TryFind(IReadOnlyList<KubeconfigEntry> sources, string list, string? name, string inner) =>
        sources.Select(source => source.Named(list, name, inner)).FirstOrDefault(found => found is not null);

    /// <summary>Reads a cluster's server URL. As in kubectl, an address without a scheme means plain HTTP.</summary>
    private static Uri Server(KubeconfigEntry cluster)
    {
        var server = cluster.Text("server") ?? throw new FormatException($"{cluster} has no server");
        var address = server.Contains("://", StringComparison.Ordinal) ? server : $"http://{server}";
        return Uri.TryCreate(address, UriKind.Absolute, out var url) && url.Scheme is "https" or "http"
            ? url
            : throw new FormatException($"the server of {cluster} is not a server address such as https://api.example.org:6443");
    }

    private ClusterConnectionConfig ReadContext(string? wanted)
    {
        var sources = ReadSources();
        var name = wanted
            ?? sources.Select(source => source.Text("current-context")).FirstOrDefault(current => current is not null)
            ?? throw new FormatException("it has no current-context");
        var context = Find(sources, "contexts", name, "context");
        var cluster = Find(sources, "clusters", context.Text("cluster"), "cluster");
        var server = Server(cluster);
        var isTls = server.Scheme == Uri.UriSchemeHttps;
        var userName = context.Text("user");
        var user = isTls && userName is not null ? Find(sources, "users", userName, "user") : TryFind(sources, "users", userName, "user");
        var access = new ClusterConnectionConfig
        {
            Endpoints = [new Uri(server.GetComponents(UriComponents.SchemeAndServer | UriComponents.Path, UriFormat.UriEscaped))],
            Context = name,
            AuthorityPem = Material(cluster, "certificate-authority"),
            TlsServerName = isTls ? cluster.Text("tls-server-name") : null,
            Proxy = cluster.Text("proxy-url") is { } proxy ? ProxyServer.ParseUrl(proxy) : null,
            SkipTlsVerification = cluster.Flag("insecure-skip-tls-verify"),
            DisableCompression = cluster.Flag("disable-compression"),
            ActsAs = user is null ? null : ImpersonationConfig.FromKubeconfig(user.Fields),
            SourceFiles = _files,
            Reload = () => Read(_paths, wanted),
        };

        // Add the user's credentials only over TLS, because kubectl sends none over plain HTTP.
        if (isTls && user is not null)
            access = WithUser(access, user, userName, cluster);

        // Prefer a user and password in the server URL to the kubeconfig user's credentials, as client-go does.
        var login = Uri.UnescapeDataString(server.UserInfo);
        return login.Length == 0
            ? access
            : access with
            {
                BasicLogin = login.Contains(':', StringComparison.Ordinal) ? login : $"{login}:",
            };
    }

    /// <summary>
    /// Returns the connection settings with a kubeconfig user's credentials added. A token or password takes precedence over an
    /// auth-provider. An exec plugin is used only if the user has no other credentials.
    /// </summary>
    private ClusterConnectionConfig WithUser(ClusterConnectionConfig access, KubeconfigEntry user, string? name, KubeconfigEntry cluster)
    {
        var certificate = Material(user, "client-certificate");
        var token = Token(user);
        var login = user.Text("username") is { } username ? $"{username}:{user.Text("password")}" : null;
        var (provider, exec) = (user.Mapping("auth-provider"), user.Mapping("exec"));
        if (token is not null && login is not null)
            throw new FormatException($"{user} has both a token and a username; remove one of them");
        if (provider is not null && exec is not null)
            throw new FormatException($"{user} has both an auth-provider and an exec plugin; remove one of them");

        return access with
        {
            ClientCertificatePem = certificate,
            ClientKeyPem = certificate is null
                ? null
                : Material(user, "client-key") ?? throw new FormatException($"{user} has a client certificate and no client-key"),
            BearerToken = token,
            BasicLogin = login,
            CredentialSource =
                token is not null || login is not null ? null
                : provider is not null ? OidcProvider.FromKubeconfig(provider, name)
                : exec is not null && certificate is null ? ExecPlugin.FromKubeconfig(exec, cluster, access.AuthorityPem)
                : null,
        };
    }

    private List<KubeconfigEntry> ReadSources()
    {
        var there = _paths.Count == 1 ? _paths : [.. _paths.Where(File.Exists)];
        if (there.Count == 0)
            throw new FormatException("none of these files exists");

        List<KubeconfigEntry> sources = [.. there.Select(path => Parse(path, File.ReadAllText(path))).OfType<KubeconfigEntry>()];
        return sources.Count > 0 ? sources : throw new FormatException("it is empty");
    }

    /// <summary>
    /// Reads a user's bearer token. tokenFile takes precedence; the inline token is used while the file is empty or unreadable.
    /// </summary>
    private string? Token(KubeconfigEntry user)
    {
        var token = user.Text("token")?.TrimEnd(' ', '\t');
        if (user.Text("tokenFile") is { } file)
        {
            try
            {
                token = ReadFile(user.FullPath(file)).Trim() is { Length: > 0 } content
                    ? content
                    : token ?? throw new FormatException($"the tokenFile of {user}, {file}, is empty");
            }
            catch (Exception e) when (token is not null && e is IOException or UnauthorizedAccessException)
            {
                // Use the inline token for now. The tokenFile is watched, and is used once it appears.
            }
        }

        return BearerTokenValidator.Problem(token) is { } problem ? throw new FormatException($"the token of {user} {problem}") : token;
    }

    /// <summary>Reads a certificate or key from its inline -data field, or else from the file that the field names.</summary>
    private string? Material(KubeconfigEntry owner, string field) =>
        owner.Decoded($"{field}-data")
        ?? (owner.Text(field) is { } file ? ReadFile(Network.Current.CredentialFile(owner.FullPath(file))) : null);

    private string ReadFile(string path)
    {
        _files.Add(path);
        return File.ReadAllText(path);
    }
}
