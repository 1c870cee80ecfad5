namespace Cpctl.DevCluster.Engine;

/// <summary>
/// Thaws frozen cgroups while a node stops. A container runtime briefly freezes a pod's cgroup during setup, and with cgroup v1 a frozen
/// process can't be killed, so a node that is killed at that moment would never stop.
/// </summary>
internal static class ControlGroups
{
    private const string Root = "/sys/fs/cgroup/freezer";

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);
    private static readonly EnumerationOptions Everywhere = new() { RecurseSubdirectories = true, IgnoreInaccessible = true };

    /// <summary>Waits for a container to stop, and thaws its frozen cgroups meanwhile.</summary>
    /// <param name="id">The container's full id.</param>
    /// <param name="end">The task that stops the container.</param>
    public static async Task ThawUntilAsync(string id, Task end)
    {
        using var poll = new PeriodicTimer(PollInterval);
        while (await Task.WhenAny(end, poll.WaitForNextTickAsync().AsTask()) != end)
            Thaw(id);
        await end;
    }

    private static bool IsFrozen(string state) => !File.ReadAllText(state).StartsWith("THAWED", StringComparison.Ordinal);

    private static void Thaw(string id)
    {
        if (!Directory.Exists(Root))
            return;
        try
        {
            foreach (var group in Directory.EnumerateDirectories(Root, $"*{id}*", Everywhere))
            {
                foreach (var state in Directory.EnumerateFiles(group, "freezer.state", Everywhere).Where(IsFrozen))
                    File.WriteAllText(state, "THAWED");
            }
        }
        catch (IOException)
        {
            // The cgroup was removed during the enumeration.
        }
    }
}
