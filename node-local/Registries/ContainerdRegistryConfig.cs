using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.NodeLocal.Registries;

/// <summary>
/// Writes the registries' mirrors and certificates to the directory that containerd reads at every pull, so no restart is needed. Files
/// that the machine's owner wrote are left unchanged.
/// </summary>
public sealed class ContainerdRegistryConfig(NodePaths paths, TimeProvider time)
{
    /// <summary>The problem reported when containerd is not configured to read /etc/containerd/certs.d.</summary>
    public const string NotRead =
        $"containerd does not read {NodePaths.RegistryHostsFolder}, and ignores the mirrors and CAs of spec.registries";

    /// <summary>The advice for making containerd read its directory of registry settings.</summary>
    public const string HowToRead =
        $"In /etc/containerd/config.toml, set config_path = \"{NodePaths.RegistryHostsFolder}\" "
        + "in [plugins.\"io.containerd.grpc.v1.cri\".registry], or with "
        + "containerd 2 in [plugins.\"io.containerd.cri.v1.images\".registry]. Then run: systemctl restart containerd.";

    /// <summary>
    /// Writes the registries' settings for containerd and removes obsolete ones. Idempotent: only files that differ are written.
    /// </summary>
    /// <param name="wanted">Every registry of the node.</param>
    /// <exception cref="IOException">A file can't be written; the old one is untouched.</exception>
    public RegistryHostsResult Apply(IReadOnlyList<RegistrySpec> wanted)
    {
        // Validate the registry settings here too, because the API server checks only their schema.
        if (RegistryRules.Check(wanted).FirstOrDefault() is { } invalid)
            return new(false, $"settings for registries stay as they are: {invalid}");
        var root = paths.RegistryHostsDirectory;
        var folders = Directory.Exists(root) ? Directory.GetDirectories(root).ToLookup(OwnerOf, folder => Path.GetFileName(folder)) : null;
        var plan = HostsTomlPlan.Of(wanted, [.. folders?[RegistryHostsOwner.Cpctl] ?? []], [.. folders?[RegistryHostsOwner.Machine] ?? []]);
        var changed = false;
        foreach (var registry in plan.Write)
            changed |= Write(Path.Combine(root, registry.Host), registry);
        foreach (var folder in plan.Remove)
            Remove(Path.Combine(root, folder));
        var kept = plan.Keep.Select(folder => paths.OnNode(Path.Combine(root, folder))).Order(StringComparer.Ordinal).ToArray();
        return new(
            changed || plan.Remove.Count > 0,
            kept.Length == 0
                ? null
                : $"{string.Join(", ", kept)}: not written by cpctl, and used instead of spec.registries (to change that, move it away)"
        );
    }

    /// <summary>
    /// Writes one registry's folder. The CA file comes first, because containerd refuses to pull if hosts.toml names a missing file.
    /// </summary>
    private bool Write(string folder, RegistrySpec registry)
    {
        var authorities = Path.Combine(folder, RegistryHostsToml.AuthoritiesName);
        var changed = registry.Ca is { } ca && AtomicFile.Write(authorities, ca, FileModes.Public);
        changed |= AtomicFile.Write(Path.Combine(folder, RegistryHostsToml.Name), RegistryHostsToml.Render(registry), FileModes.Public);
        if (registry.Ca is null)
            Archive(authorities);
        return changed;
    }

    private void Remove(string folder)
    {
        Archive(Path.Combine(folder, RegistryHostsToml.Name));
        Archive(Path.Combine(folder, RegistryHostsToml.AuthoritiesName));
        if (!Directory.EnumerateFileSystemEntries(folder).Any())
            Directory.Delete(folder);
    }

    private void Archive(string file) =>
        new NodeFileArchiver(paths, time).Move(file, $"{Path.GetFileName(Path.GetDirectoryName(file))}-{Path.GetFileName(file)}");

    /// <summary>
    /// Determines who manages a registry's folder. A folder without hosts.toml can be in use too, because containerd, like Docker, reads
    /// certificates from it. A folder with only cpctl's CA file is left over from an interrupted write, and belongs to cpctl.
    /// </summary>
    private static RegistryHostsOwner OwnerOf(string folder)
    {
        var hosts = Path.Combine(folder, RegistryHostsToml.Name);
        // Do not follow a symlinked hosts.toml, because it may point outside the directories that the agent has mounted.
        if (new FileInfo(hosts).LinkTarget is not null)
            return RegistryHostsOwner.Machine;
        if (File.Exists(hosts))
        {
            return File.ReadLines(hosts).FirstOrDefault()?.StartsWith(RegistryHostsToml.Mark, StringComparison.Ordinal) == true
                ? RegistryHostsOwner.Cpctl
                : RegistryHostsOwner.Machine;
        }
        var files = Directory.EnumerateFileSystemEntries(folder).Select(Path.GetFileName).Where(name => name![0] != '.').ToArray();
        return files.Length == 0 ? RegistryHostsOwner.Nobody
            : files is [RegistryHostsToml.AuthoritiesName] ? RegistryHostsOwner.Cpctl
            : RegistryHostsOwner.Machine;
    }
}

/// <summary>The result of applying a node's registry settings.</summary>
/// <param name="IsChanged">Whether files changed, so that pulls that failed before may now work.</param>
/// <param name="Problem">Why some settings were not applied; null if all were.</param>
public sealed record RegistryHostsResult(bool IsChanged, string? Problem);

/// <summary>Who manages the files in a registry's folder of containerd settings.</summary>
internal enum RegistryHostsOwner
{
    Nobody,
    Cpctl,
    Machine,
}
