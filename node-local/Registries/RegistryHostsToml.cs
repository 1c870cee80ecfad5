using Cpctl.Api.Contract.Resources;

namespace Cpctl.NodeLocal.Registries;

/// <summary>Renders containerd's hosts.toml for one registry: its mirrors and their CAs. containerd reads it on every pull.</summary>
internal static class RegistryHostsToml
{
    public const string Name = "hosts.toml";

    /// <summary>The name of the file with the registry's CA certificates, beside hosts.toml.</summary>
    public const string AuthoritiesName = "cpctl-ca.pem";

    /// <summary>The start of the first line of a hosts.toml that cpctl wrote. cpctl leaves a file without this mark alone.</summary>
    public const string Mark = "# Written by cpctl";

    private const string Overrides = "override_path = true\n";

    /// <summary>
    /// Renders a registry's hosts.toml. The "server" field is omitted, so that containerd derives the registry's address itself when it
    /// falls back from the mirrors. For docker.io, that address differs from the name.
    /// </summary>
    public static string Render(RegistrySpec registry)
    {
        var ca = registry.Ca is null ? "" : $"ca = \"{AuthoritiesName}\"\n";

        // Always write a host table, because containerd 1 ignores a hosts.toml without one.
        var hosts =
            registry.Mirrors.Count == 0 ? "\n[host]\n" : string.Concat(registry.Mirrors.Select(mirror => Host(mirror, ca)).Distinct());
        return $"{Mark} from spec.registries. To keep a change of your own, remove this line.\n{ca}{hosts}";
    }

    private static string Host(string mirror, string ca)
    {
        var url = new Uri(mirror);
        var (path, overrides) = Path(url.AbsolutePath.TrimEnd('/'));

        // Set the CA only for https mirrors, or containerd would try TLS on a plain HTTP port.
        var trust = url.Scheme == Uri.UriSchemeHttps ? ca : "";
        return $"\n[host.\"{url.Scheme}://{url.Authority}{path}\"]\ncapabilities = [\"pull\", \"resolve\"]\n{overrides}{trust}";
    }

    /// <summary>
    /// Returns a mirror's URL path for hosts.toml, and the setting that stops containerd from appending /v2 to it. /project becomes
    /// /v2/project; a path that already contains /v2 is unchanged.
    /// </summary>
    private static (string Path, string Overrides) Path(string path) =>
        path.Length == 0 ? ("", "")
        : $"{path}/".Contains("/v2/", StringComparison.Ordinal) ? (path, Overrides)
        : ($"/v2{path}", Overrides);
}
