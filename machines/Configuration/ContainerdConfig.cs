using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri;
using Tomlyn;
using Tomlyn.Model;

namespace Cpctl.Machines.Configuration;

/// <summary>
/// Merges a node pool's settings into containerd's configuration file. containerd's `imports` can't do that: before containerd 2, an
/// imported file replaces a plugin's whole section. Pure.
/// </summary>
internal static class ContainerdConfig
{
    public const string Path = ContainerdCommandLine.DefaultConfig;

    /// <summary>
    /// The containerd plugin that holds all CRI settings in version 2 of the configuration format. Version 3 has moved most of them.
    /// </summary>
    private const string Cri = "io.containerd.grpc.v1.cri";
    private const string CriImages = "io.containerd.cri.v1.images";
    private const string CriRuntime = "io.containerd.cri.v1.runtime";
    private const string RuntimeType = "runtime_type";

    /// <summary>
    /// The default config_path of containerd 2.2.0 and 2.2.1. cpctl treats it as unset: their image pulls misread it as a single directory.
    /// </summary>
    private const string TwoFolders = "/etc/containerd/certs.d:/etc/docker/certs.d";

    /// <summary>The settings that remain in the <see cref="Cri"/> plugin's section in version 3 of containerd's config format.</summary>
    private static readonly string[] ServerSettings =
    [
        "disable_tcp_service",
        "stream_server_address",
        "stream_server_port",
        "stream_idle_timeout",
        "enable_tls_streaming",
        "x509_key_pair_streaming",
    ];

    /// <summary>Why a text is not valid TOML; null when it is.</summary>
    public static string? Problem(string text)
    {
        try
        {
            Parse(text);
            return null;
        }
        catch (TomlException e)
        {
            return e.Message.ReplaceLineEndings(" ").TrimEnd(' ', '.');
        }
    }

    /// <param name="own">The machine's containerd configuration before cpctl's changes; null if it has no such file.</param>
    /// <param name="spec">The pool's settings.</param>
    /// <returns>The merged text, or the original one if it already has the settings, so that containerd does not restart.</returns>
    /// <exception cref="TomlException">The machine's file is not valid TOML, or has version 1.</exception>
    public static string Merge(string? own, ContainerdSpec spec)
    {
        var config = Parse(own ?? "");
        var before = Write(config);
        if (!config.ContainsKey("version") && !config.ContainsKey("plugins"))
            config["version"] = 2L;
        if (Version(config) < 2)
            throw new TomlException($"{Path} has version 1 of the format; convert it to version 2 or 3");

        var over = Parse(spec.Config ?? "");
        if (Version(config) == 2 && Version(over) > 2 && HasSettingsOfVersion2(config))
        {
            throw new TomlException(
                $"containerd.config sets version {Version(over)}, in which containerd would ignore the settings that {Path} has in "
                    + "version 2; remove the line, or convert the file with `containerd config migrate`"
            );
        }

        // Apply the format version first, because it decides where the other settings belong.
        if (over.TryGetValue("version", out var version))
            config["version"] = version;
        Apply(config, spec);
        ReadHostsDirectory(At(config, "plugins", Version(config) < 3 ? Cri : CriImages, "registry"));
        var after = Write(config);
        return own is not null && after == before ? own : after;
    }

    /// <summary>Explains why containerd would ignore some of the node pool's settings in the merged file; otherwise null.</summary>
    /// <param name="merged">The text of the file.</param>
    /// <param name="spec">The pool's settings. They may be written for both versions of the format.</param>
    /// <param name="isContainerd1">Whether containerd is of release 1.x.</param>
    public static string? Ignored(string merged, ContainerdSpec spec, bool isContainerd1)
    {
        var over = Parse(spec.Config ?? "");
        return (HasSettingsOfVersion2(over), At(over, "plugins").Keys.Any(plugin => plugin is CriImages or CriRuntime)) switch
        {
            (true, false) when Version(Parse(merged)) > 2 => $"containerd ignores the settings for {Cri} in containerd.config, because "
                + $"{Path} has version 3 or later; write them for {CriImages} or {CriRuntime}",
            (false, true) when isContainerd1 =>
                $"containerd 1 ignores the settings for {CriImages} and {CriRuntime} in containerd.config; write them for {Cri}",
            _ => null,
        };
    }

    /// <summary>The paths and glob patterns in the `imports` list of a containerd configuration file.</summary>
    public static IEnumerable<string> Imports(string text) =>
        Parse(text).TryGetValue("imports", out var imports) && imports is TomlArray paths ? paths.OfType<string>() : [];

    /// <summary>The first of the pool's containerd settings that an imported file overrides; null for none.</summary>
    /// <param name="imported">The text of the imported file.</param>
    /// <param name="spec">The pool's settings.</param>
    /// <param name="isContainerd1">True for containerd 1.x, where an import replaces the whole section of each plugin it mentions.</param>
    public static string? Overridden(string imported, ContainerdSpec spec, bool isContainerd1)
    {
        var file = Parse(imported);
        var wanted = new TomlTable { ["version"] = Version(file) };
        Apply(wanted, spec);
        // Ignore runc's runtime_type: cpctl sets it only as a default, so an imported file may override it.
        Runc(wanted).Remove(RuntimeType);
        wanted.Remove("version");
        return Differences(wanted, file, []).Select(path => string.Join('.', path)).FirstOrDefault();

        IEnumerable<string[]> Differences(TomlTable ours, TomlTable? theirs, string[] parent) =>
            ours.SelectMany(setting =>
            {
                string[] path = [.. parent, setting.Key];
                var value = theirs is not null && theirs.TryGetValue(setting.Key, out var found) ? found : null;
                var isReplaced = isContainerd1 && path is ["plugins", var plugin, _, ..] && At(file, "plugins").ContainsKey(plugin);
                return setting.Value is TomlTable table ? Differences(table, value as TomlTable, path)
                    : (value is null ? isReplaced : value is not (TomlArray or TomlTableArray) && !value.Equals(setting.Value)) ? [path]
                    : [];
            });
    }

    /// <summary>Whether the configuration selects the systemd cgroup driver. Running containers can't change their driver.</summary>
    public static bool HasSystemdCgroups(string? text) =>
        text is not null
        && Problem(text) is null
        && At(Runc(Parse(text)), "options").TryGetValue("SystemdCgroup", out var value)
        && value is true;

    private static void Apply(TomlTable config, ContainerdSpec spec)
    {
        if (spec.SandboxImage is { } image && Version(config) < 3)
            At(config, "plugins", Cri)["sandbox_image"] = image;
        else if (spec.SandboxImage is { } pinned)
            At(config, "plugins", CriImages, "pinned_images")["sandbox"] = pinned;

        if (spec.CgroupDriver is { } driver)
        {
            // Set runc's runtime type, because containerd 1 drops the defaults of any runtime that the file mentions.
            Runc(config).TryAdd(RuntimeType, "io.containerd.runc.v2");
            At(Runc(config), "options")["SystemdCgroup"] = driver == "systemd";
        }

        Overlay(config, Parse(spec.Config ?? ""));
    }

    private static bool HasSettingsOfVersion2(TomlTable config) =>
        config.TryGetValue("plugins", out var plugins)
        && plugins is TomlTable table
        && table.TryGetValue(Cri, out var plugin)
        && plugin is TomlTable settings
        && settings.Keys.Except(ServerSettings, StringComparer.Ordinal).Any();

    /// <summary>
    /// Points config_path at the directory with the mirrors of spec.registries, unless the file already sets config_path or the deprecated
    /// mirrors or TLS settings. containerd rejects config_path together with those deprecated settings.
    /// </summary>
    private static void ReadHostsDirectory(TomlTable registry)
    {
        var hasOwn = registry.Any(setting =>
            setting is { Key: "config_path", Value: not ("" or TwoFolders) } or { Key: "mirrors", Value: TomlTable { Count: > 0 } }
            || (
                setting is { Key: "configs", Value: TomlTable hosts }
                && hosts.Values.OfType<TomlTable>().Any(host => host.ContainsKey("tls"))
            )
        );
        if (!hasOwn)
            registry["config_path"] = new NodePaths().RegistryHostsDirectory;
    }

    private static long Version(TomlTable config) => config.TryGetValue("version", out var value) && value is long version ? version : 1;

    private static TomlTable Runc(TomlTable config) =>
        At(config, "plugins", Version(config) < 3 ? Cri : CriRuntime, "containerd", "runtimes", "runc");

    private static void Overlay(TomlTable target, TomlTable over)
    {
        foreach (var (key, value) in over)
        {
            if (value is TomlTable table)
                Overlay(At(target, key), table);
            else
                target[key] = value;
        }
    }

    /// <summary>Returns the TOML table that a path of keys leads to, and creates missing tables on the way.</summary>
    private static TomlTable At(TomlTable table, params string[] keys)
    {
        foreach (var key in keys)
        {
            if (!table.TryGetValue(key, out var value) || value is not TomlTable inner)
                table[key] = inner = [];
            table = inner;
        }

        return table;
    }

    private static TomlTable Parse(string text)
    {
        try
        {
            return TomlSerializer.Deserialize<TomlTable>(text, ContainerdTomlContext.Default) ?? [];
        }
        catch (Exception e) when (e is not TomlException)
        {
            // Wrap the other exception types that the TOML parser (Tomlyn) throws, for example for a \u at the end of the text.
            throw new TomlException($"it can't be read: {e.Message}", e);
        }
    }

    private static string Write(TomlTable config) => TomlSerializer.Serialize(config, ContainerdTomlContext.Default);
}
