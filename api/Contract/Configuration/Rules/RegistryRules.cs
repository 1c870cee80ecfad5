using System.Globalization;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Api.Contract.Configuration;

/// <summary>Rejects registry and mirror settings that containerd could not read or would never use.</summary>
public static class RegistryRules
{
    internal static IEnumerable<ConfigProblem> Check(ControlPlaneSpec spec) => Check(spec.Registries);

    public static IEnumerable<ConfigProblem> Check(IReadOnlyList<RegistrySpec> registries) =>
        registries
            .Index()
            .SelectMany(registry => Check($"spec.registries[{registry.Index}]", registry.Item, registries.Take(registry.Index)));

    private static IEnumerable<ConfigProblem> Check(string field, RegistrySpec registry, IEnumerable<RegistrySpec> earlier)
    {
        if (Problem(registry.Host) is { } complaint)
        {
            yield return new(
                $"{field}.host",
                $"\"{registry.Host}\" is not a registry",
                complaint,
                "Write it as in names of images, such as registry.example.org:5000."
            );
        }
        else if (earlier.Any(other => other.Host == registry.Host))
        {
            yield return new(
                $"{field}.host",
                $"\"{registry.Host}\" is given twice",
                "containerd has one file for each registry",
                "Put all mirrors and certificates into one entry."
            );
        }
        foreach (var (index, mirror) in registry.Mirrors.Index())
        {
            if (!Uri.TryCreate(mirror, UriKind.Absolute, out var url) || url is not { Scheme: "http" or "https", Host.Length: > 0 })
            {
                yield return new(
                    $"{field}.mirrors[{index}]",
                    $"\"{mirror}\" is not a valid address",
                    "it has no recognisable host and port",
                    "Use an address such as https://mirror.example.org or http://10.0.0.9:5000."
                );
            }
        }

        if (registry.Ca is { } pem && !PemCertificates.AreIn(pem))
        {
            yield return new(
                $"{field}.ca",
                "contains no readable certificate",
                "containerd would refuse to pull from this registry",
                "Paste the complete file, including its BEGIN and END lines."
            );
        }
    }

    /// <summary>
    /// Explains why a host is not a valid image registry; null if it is valid. A host other than localhost needs a dot or a port, or
    /// container runtimes would read it as a Docker Hub user name.
    /// </summary>
    private static string? Problem(string host)
    {
        if (host != "localhost" && !host.AsSpan().ContainsAny('.', ':'))
            return $"images named {host}/NAME are images of docker.io";
        var (name, port) = host.IndexOf(':', StringComparison.Ordinal) is >= 0 and var colon
            ? (host[..colon], host[(colon + 1)..])
            : (host, "443");
        return ushort.TryParse(port, NumberStyles.None, CultureInfo.InvariantCulture, out _)
            ? HostNames.Problem(name)
            : $"{port} is no port";
    }
}
