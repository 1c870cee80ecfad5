namespace Cpctl.DevCluster;

/// <summary>A new temporary folder. Disposing deletes it with its content.</summary>
internal sealed class ScratchFolder(string prefix) : IDisposable
{
    public string FullName { get; } = Directory.CreateTempSubdirectory(prefix).FullName;

    public string PathOf(string name) => Path.Combine(FullName, name);

    public void Dispose() => Directory.Delete(FullName, recursive: true);
}
