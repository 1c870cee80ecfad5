using Cpctl.Bootstrap.Kubeadm;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Host;

namespace Cpctl.Adoption.Nodes;

/// <summary>Finds out whether a static pod, a running container, a systemd unit or a cron job on the node uses a file.</summary>
internal sealed class UnusedFileFinder(NodePaths node)
{
    private static readonly string[] Settings = ["etc/systemd/system", "etc/default", "etc/sysconfig", "etc/cron.d"];

    private static readonly EnumerationOptions Below = new() { RecurseSubdirectories = true, MaxRecursionDepth = 1 };

    /// <summary>Returns the files that no configuration or mount refers to, either by their own path or by their symlink target.</summary>
    public IReadOnlyList<string> Unused(IEnumerable<string> files)
    {
        var settings = Settings
            .Select(node.At)
            .Append(node.ManifestsDirectory)
            .Where(Directory.Exists)
            .SelectMany(directory => Directory.EnumerateFiles(directory, "*", Below))
            .Where(StaticPodManifestFile.IsConfiguration);
        var mounts = Directory.Exists(node.At("proc"))
            ? Directory.EnumerateDirectories(node.At("proc")).Select(process => Path.Combine(process, "mountinfo"))
            : [];
        var unused = files.ToList();
        foreach (var text in settings.Concat(mounts).TakeWhile(_ => unused.Count > 0).Select(HostFileReader.TryRead).OfType<string>())
            unused.RemoveAll(file => Names(text, file) || Names(text, FileLocation.Real(file)));
        return unused;
    }

    /// <summary>Whether the text mentions the file. Matches only the path's end, as a container may mount it elsewhere.</summary>
    private static bool Names(string text, string file) => text.Contains(string.Join('/', file.Split('/')[^2..]), StringComparison.Ordinal);
}
