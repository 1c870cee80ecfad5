using Cpctl.Api.Contract;
using Cpctl.KubeClient.Runtime;
using Cpctl.NodeLocal;

namespace Cpctl.Agent.Endpoint;

/// <summary>
/// The file that lists the API servers, so that the node's local API proxy knows them even after a boot while the API is down. The active
/// agent writes it, and the proxy of every agent reads it. If the file is damaged or missing, a reader keeps its last valid list.
/// </summary>
public sealed class ApiServerListFile(NodePaths paths)
{
    private IReadOnlyList<Uri> _good = [];

    /// <exception cref="IOException">The file could not be written; the old file is untouched.</exception>
    public static void Write(NodePaths paths, IEnumerable<Uri> servers) =>
        AtomicFile.Write(paths.ApiServersFile, ApiServerList.Write(servers), FileModes.Public);

    /// <summary>Reads the API servers from the file. If it is damaged or missing, returns the last valid list (empty if none).</summary>
    public IReadOnlyList<Uri> Read()
    {
        try
        {
            if (File.Exists(paths.ApiServersFile))
                _good = PureCalls.Current.Call(File.ReadAllText(paths.ApiServersFile), ApiServerList.TryRead) ?? _good;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Keep the last valid list.
            FailureTracker.Current?.Notice("reading the list of API servers", e, FailureTracker.ReportAfter);
        }

        return _good;
    }
}
