namespace Cpctl.NodeLocal.Host;

/// <summary>
/// Reads which cgroup controllers the machine offers. Cgroup v1 has one mount for each controller; v2 lists them in one file.
/// </summary>
internal static class Cgroups
{
    public static IReadOnlySet<string> Read(string mountPoint, string mounts)
    {
        var unified = Path.Combine(mountPoint, "cgroup.controllers");
        if (File.Exists(unified))
            return Split(File.ReadAllText(unified), ' ');
        if (!File.Exists(mounts))
            return new HashSet<string>();
        return Split(
            string.Join(',', File.ReadLines(mounts).Select(line => line.Split(' ')).Where(IsVersion1).Select(fields => fields[3])),
            ','
        );
    }

    /// <summary>Finds a process's systemd service in the lines of its /proc/PID/cgroup; null if it belongs to none.</summary>
    /// <param name="lines">The lines of /proc/PID/cgroup, such as "1:name=systemd:/system.slice/kubelet.service" (cgroup v1) or
    /// "0::/system.slice/kubelet.service" (v2).</param>
    public static string? ServiceOf(IEnumerable<string> lines) =>
        lines
            .Select(line => line.Split(':', 3))
            .Where(fields => fields is [_, "name=systemd" or "", _])
            .Select(fields => fields[2].Split('/')[^1])
            .FirstOrDefault(name => name.EndsWith(".service", StringComparison.Ordinal));

    private static bool IsVersion1(string[] fields) => fields.Length > 3 && fields[2] == "cgroup";

    private static HashSet<string> Split(string text, char separator) =>
        [.. text.Split([separator, '\n'], StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)];
}
