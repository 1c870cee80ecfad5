using System.Text;

namespace Cpctl.NodeLocal.Tests;

/// <summary>A node's file system in a temporary directory.</summary>
internal sealed class TemporaryNode(bool inMemory = false) : IDisposable
{
    public NodePaths Paths { get; } = new((inMemory ? TemporaryFolder.CreateInMemory() : TemporaryFolder.Create()).FullName);

    public static string Write(string path, string content = "x") => Write(path, Encoding.UTF8.GetBytes(content));

    public static string Write(string path, byte[] content)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllBytes(path, content);
        return path;
    }

    public void Dispose() => Directory.Delete(Paths.Root, recursive: true);
}
