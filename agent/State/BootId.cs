using Cpctl.Api.Node;

namespace Cpctl.Agent.State;

/// <summary>
/// A random id of the current boot. It is never stored on disk, so a machine cloned from this machine's disks gets a different id. The
/// kernel's boot_id can't be used, because machines that are containers share it.
/// </summary>
internal static class BootId
{
    /// <summary>Reads or creates the id of the current boot; null if it can't be stored. The caller must hold the agent's lock.</summary>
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
