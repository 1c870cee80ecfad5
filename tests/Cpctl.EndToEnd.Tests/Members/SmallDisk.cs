using System.Globalization;
using Cpctl.DevCluster.Nodes;
using Cpctl.DevCluster.Processes;

namespace Cpctl.EndToEnd.Tests.Members;

/// <summary>Moves a node's etcd data to a file system of a few megabytes. Disposing moves the data back to the normal disk.</summary>
internal sealed class SmallDisk : IAsyncDisposable
{
    private readonly Node _node;

    private SmallDisk(Node node) => _node = node;

    private string Folder => Path.Combine(_node.Disks.Folder, "etcd");

    public static async Task<SmallDisk> MountAsync(Node node, int megabytes, CancellationToken cancellationToken)
    {
        var disk = new SmallDisk(node);
        var size = megabytes.ToString(CultureInfo.InvariantCulture);
        await node.StopAsync(cancellationToken);
        await RunAsync(
            $"cp -a '{disk.Folder}' '{disk.Folder}.small' && mount -t tmpfs -o size={size}m tmpfs '{disk.Folder}' && cp -a '{disk.Folder}.small/.' '{disk.Folder}/' && rm -rf '{disk.Folder}.small'",
            cancellationToken
        );
        await node.StartAsync(cancellationToken);
        return disk;
    }

    public async ValueTask DisposeAsync()
    {
        await _node.StopAsync(CancellationToken.None);
        await RunAsync(
            $"cp -a '{Folder}' '{Folder}.large' && umount '{Folder}' && rm -rf '{Folder}' && mv '{Folder}.large' '{Folder}'",
            CancellationToken.None
        );
        await _node.StartAsync(CancellationToken.None);
    }

    private static async Task RunAsync(string script, CancellationToken cancellationToken) =>
        (await new Command("bash", "-c", "set -e; " + script).RunAsync(cancellationToken)).EnsureSuccess();
}
