namespace Cpctl.NodeLocal.Cri;

/// <summary>Finds the configuration file of a running containerd. Some units, such as Flatcar's, name a custom one.</summary>
public static class ContainerdCommandLine
{
    public const string DefaultConfig = "/etc/containerd/config.toml";

    /// <summary>The configuration file that containerd's arguments name; null if it reads the default one.</summary>
    public static string? OtherConfig(IReadOnlyList<string> arguments)
    {
        string? file = null;
        for (var i = 0; i < arguments.Count; i++)
        {
            if (arguments[i].Split('=', 2) is ["--config" or "-config" or "--c" or "-c", .. var value])
                file = value.FirstOrDefault() ?? arguments.ElementAtOrDefault(i + 1);
        }

        return file == DefaultConfig ? null : file;
    }

    /// <summary>Tells the user how to switch containerd to its default configuration file, as a clause for an error message.</summary>
    public static string HowToLeave(string other) =>
        $"copy {other} to {DefaultConfig}, and name that file in a drop-in of containerd.service "
        + $"(on Flatcar: Environment=CONTAINERD_CONFIG={DefaultConfig})";
}
