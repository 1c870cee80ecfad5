using Cpctl.DevCluster.Nodes;

namespace Cpctl.EndToEnd.Tests.Recovery;

/// <summary>Copies files between nodes as an administrator would, such as a backup bundle and its decryption key.</summary>
internal static class CarriedFiles
{
    public const string Key = "/root/recovery.key";
    public const string Bundle = "/root/bundle.tar.age";

    /// <summary>Creates a backup bundle and its key on one node, and copies both to another.</summary>
    public static async Task CarryBundleAsync(Node from, Node to)
    {
        await from.BackUpWithNewKeyAsync(Key, Bundle);
        await CarryAsync(from, to, Key, Bundle);
    }

    public static async Task CarryAsync(Node from, Node to, params string[] files)
    {
        var folder = TemporaryFolder.Create();
        try
        {
            foreach (var file in files)
            {
                var here = Path.Combine(folder.FullName, Path.GetFileName(file));
                await from.CopyOutAsync(file, here, Cancellation);
                await to.CopyInAsync(here, file, Cancellation);
            }
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }
}
