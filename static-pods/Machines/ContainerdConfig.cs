using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Node;
using Tomlyn;
using Tomlyn.Model;

namespace Cpctl.StaticPods.Machines;

/// <summary>
/// Merges a pool's settings over containerd's configuration. Not by its `imports`: before containerd 2, an imported file replaces a
/// plugin's whole section. Pure.
/// </summary>
internal static class ContainerdConfig
{
    public const string Path = "/etc/containerd/config.toml";

    /// <summary>Why a text is no TOML; null when it is.</summary>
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

    /// <param name="own">The machine's file; null when it has none.</param>
    /// <param name="spec">The pool's settings.</param>
    /// <returns>The machine's text itself if it has the settings already, so that containerd does not restart.</returns>
    /// <exception cref="TomlException">The machine's file is no TOML, or has version 1.</exception>
    public static string Merge(string? own, ContainerdSpec spec)
    {
        var config = Parse(own ?? "");
        var before = Write(config);
        if (!config.ContainsKey("version") && !config.ContainsKey("plugins"))
            config["version"] = 2L;
        if (Version(config) < 2)
            throw new TomlException($"{Path} has version 1 of the format; convert it to version 2 or 3");

        var images = Version(config) == 2 ? "io.containerd.grpc.v1.cri" : "io.containerd.cri.v1.images";
        if (spec.SandboxImage is { } image && Version(config) == 2)
            At(config, "plugins", images)["sandbox_image"] = image;
        else if (spec.SandboxImage is { } pinned)
            At(config, "plugins", images, "pinned_images")["sandbox"] = pinned;

        if (spec.CgroupDriver is { } driver)
        {
            // containerd 1 forgets the defaults of a runtime that the file mentions.
            Runc(config).TryAdd("runtime_type", "io.containerd.runc.v2");
            At(Runc(config), "options")["SystemdCgroup"] = driver == "systemd";
        }

        Overlay(config, Parse(spec.Config ?? ""));
        ReadHostsDirectory(At(config, "plugins", images, "registry"));
        var after = Write(config);
        return own is not null && after == before ? own : after;
    }

    /// <summary>Running containers can't change their driver for control groups.</summary>
    public static bool HasSystemdCgroups(string? text) =>
        text is not null
        && Problem(text) is null
        && At(Runc(Parse(text)), "options").TryGetValue("SystemdCgroup", out var value)
        && value is true;

    /// <summary>The mirrors of spec.registries are there. containerd refuses the setting beside older settings for registries.</summary>
    private static void ReadHostsDirectory(TomlTable registry)
    {
        var hasOwn = registry.Any(setting =>
            setting is { Key: "config_path", Value: not "" } or { Key: "mirrors" or "configs", Value: TomlTable { Count: > 0 } }
        );
        if (!hasOwn)
            registry["config_path"] = new NodePaths().RegistryHostsDirectory;
    }

    private static long Version(TomlTable config) => config.TryGetValue("version", out var value) && value is long version ? version : 1;

    private static TomlTable Runc(TomlTable config) =>
        At(
            config,
            "plugins",
            Version(config) < 3 ? "io.containerd.grpc.v1.cri" : "io.containerd.cri.v1.runtime",
            "containerd",
            "runtimes",
            "runc"
        );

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

    /// <summary>Creates what is missing.</summary>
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
            return TomlSerializer.Deserialize<TomlTable>(text, ContainerdToml.Default) ?? [];
        }
        catch (Exception e) when (e is not TomlException)
        {
            // Tomlyn lets others escape, as for a \u at the end of the text.
            throw new TomlException($"it can't be read: {e.Message}", e);
        }
    }

    private static string Write(TomlTable config) => TomlSerializer.Serialize(config, ContainerdToml.Default);
}
