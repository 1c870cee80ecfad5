using Cpctl.Agent.State;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Agent.VirtualIP;

/// <summary>
/// Reads spec.virtualIP from the revision's settings on disk, because the address must not depend on the API behind it. Reloads the file
/// when it changes.
/// </summary>
internal sealed class VirtualIPSpecReader(NodePaths paths)
{
    private DateTime _written;
    private VirtualIPSpec? _spec;

    /// <summary>Reads spec.virtualIP; null for none. If the file can't be read, returns the previous value.</summary>
    public VirtualIPSpec? Read()
    {
        var written = File.GetLastWriteTimeUtc(paths.At(NodeSettings.FilePath));
        if (written == _written)
            return _spec;

        try
        {
            _spec = RevisionSettingsFile.TryRead(paths)?.VirtualIP;
            _written = written;
        }
        catch (Exception e) when (e is InvalidDataException or IOException or UnauthorizedAccessException)
        {
            // Keep the previous settings: the file is still being written, or is damaged, which the main loop reports.
        }

        return _spec;
    }
}
