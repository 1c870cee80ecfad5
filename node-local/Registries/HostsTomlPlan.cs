using Cpctl.Api.Contract.Resources;

namespace Cpctl.NodeLocal.Registries;

/// <summary>The changes to containerd's registry folders, each of which is named after its host.</summary>
/// <param name="Write">The registries whose folders are written from the spec.</param>
/// <param name="Keep">Folders that the machine's owner manages. They are kept although the spec names their registry.</param>
/// <param name="Remove">Folders written by cpctl whose registry is no longer configured.</param>
internal sealed record HostsTomlPlan(IReadOnlyList<RegistrySpec> Write, IReadOnlyList<string> Keep, IReadOnlyList<string> Remove)
{
    private const string Default = "_default";

    /// <param name="wanted">The registries in the spec.</param>
    /// <param name="own">The registry folders that cpctl wrote.</param>
    /// <param name="others">The registry folders that the machine's owner wrote.</param>
    public static HostsTomlPlan Of(IReadOnlyList<RegistrySpec> wanted, IReadOnlyList<string> own, IReadOnlyList<string> others)
    {
        var write = wanted.Where(registry => !Folders(registry).Intersect(others, StringComparer.Ordinal).Any()).ToArray();
        return new(
            write,
            [.. others.Intersect(wanted.SelectMany(Folders), StringComparer.Ordinal)],
            [.. own.Except(write.Select(registry => registry.Host), StringComparer.Ordinal)]
        );
    }

    /// <summary>
    /// Lists the folders where containerd looks for a registry's settings, in order: HOST_PORT_ (if there is a port), the host, _default.
    /// _default is listed only if the spec gives the registry no mirrors, because a new folder would then just hide _default's mirrors.
    /// </summary>
    private static string[] Folders(RegistrySpec registry) =>
        [
            .. registry.Host.Split(':') is [var name, var port] ? [$"{name}_{port}_"] : Array.Empty<string>(),
            registry.Host,
            .. registry.Mirrors.Count == 0 ? [Default] : Array.Empty<string>(),
        ];
}
