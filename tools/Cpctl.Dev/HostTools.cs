using Cpctl.DevCluster.Releases;

namespace Cpctl.Dev;

/// <summary>Puts programs of the Kubernetes release on the host's PATH.</summary>
internal static class HostTools
{
    private const string Link = "/usr/local/bin/kubectl";

    /// <summary>Symlinks kubectl into PATH, unless a regular file is already there.</summary>
    /// <returns>The command to type: `kubectl`, or the full path of the release's binary.</returns>
    public static string LinkKubectl(KubernetesRelease release)
    {
        var target = release.Binary("kubectl");
        try
        {
            var existing = new FileInfo(Link);
            if (existing.Exists && existing.LinkTarget is null)
                return target;
            if (existing.LinkTarget != target)
            {
                var beside = $"{Link}.{Environment.ProcessId}";
                File.CreateSymbolicLink(beside, target);
                File.Move(beside, Link, overwrite: true);
            }
            return "kubectl";
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return target;
        }
    }
}
