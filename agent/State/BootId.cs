using Cpctl.Api.Node;

namespace Cpctl.Agent.State;

/// <summary>
/// A random id that is on none of the machine's disks, so that a clone of them gets another. The kernel's boot_id can't be used, because
/// machines that are containers share it.
/// </summary>
internal static class BootId
{
    /// <summary>Reads or creates the id; null if it can't be stored. The caller must hold the agent's lock.</summary>
    public static string? Of(NodePaths paths)
    {
        var file = Path.Combine(paths.RunDirectory, "boot-id");
        try
        {
            if (!File.Exists(file) || !Guid.TryParse(File.ReadAllText(file), out var id))
            {
                id = Guid.NewGuid();
                AtomicFile.Write(file, $"{id}\n", FileModes.Public);
            }

            return id.ToString();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
