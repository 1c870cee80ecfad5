namespace Cpctl.NodeLocal;

/// <summary>
/// A random id of the current boot. It is kept in /run, not on disk, so a machine cloned from this machine's disks gets a different id. The
/// kernel's boot_id can't be used, because machines that are containers share it.
/// </summary>
public static class BootId
{
    /// <summary>Reads or creates the id of the current boot; null if it can't be stored. The caller must hold the agent's lock.</summary>
    public static string? Of(NodePaths paths)
    {
        try
        {
            return ReadOrCreate(Path.Combine(paths.RunDirectory, "boot-id"));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>
    /// Reads or creates the boot id for cpctl's systemd service that configures the machine. The id has a separate file, because the
    /// service and the agent share no lock, and because the service treats any change of its id as a reboot.
    /// </summary>
    public static string OfMachineService(NodePaths paths) => ReadOrCreate(Path.Combine(paths.RunDirectory, "machine.boot"));

    private static string ReadOrCreate(string file)
    {
        if (!File.Exists(file) || !Guid.TryParse(File.ReadAllText(file), out var id))
        {
            id = Guid.NewGuid();
            AtomicFile.Write(file, id.ToString(), FileModes.Public);
        }

        return id.ToString();
    }
}
