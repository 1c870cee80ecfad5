using Cpctl.DevCluster;
using Cpctl.DevCluster.Clusters;
using Cpctl.DevCluster.Nodes;
using Cpctl.DevCluster.Processes;

namespace Cpctl.Dev.Benchmarks.Restores;

/// <summary>Passes large files and folders from one node to the next by hard links; the nodes' disks are folders on the host.</summary>
internal sealed class HeldFiles : IDisposable
{
    private readonly string _folder = Path.Combine(DevPaths.State, $"{ClusterSettings.Benchmark.Name}-files");

    public HeldFiles()
    {
        Clear();
        Directory.CreateDirectory(_folder);
    }

    /// <param name="file">A path on the node, on one of its disks.</param>
    public Task KeepAsync(Node node, string file, string name, CancellationToken cancellationToken) =>
        LinkAsync(node.Disks.Here(file), Path.Combine(_folder, name), cancellationToken);

    public Task GiveAsync(string name, Node node, string file, CancellationToken cancellationToken) =>
        LinkAsync(Path.Combine(_folder, name), node.Disks.Here(file), cancellationToken);

    public long SizeOf(string name) => new FileInfo(Path.Combine(_folder, name)).Length;

    public void Dispose() => Clear();

    private static async Task LinkAsync(string source, string target, CancellationToken cancellationToken)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(target)!);
        await new Command("cp", "-alfT", source, target).OutputAsync(cancellationToken);
    }

    private void Clear()
    {
        if (Directory.Exists(_folder))
            Directory.Delete(_folder, recursive: true);
    }
}
