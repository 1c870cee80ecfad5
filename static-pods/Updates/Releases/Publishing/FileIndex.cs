using Cpctl.Api.Node;

namespace Cpctl.StaticPods.Updates.Releases.Publishing;

/// <summary>Two files on this machine. Each is replaced whole; who reads between the two finds a signature that does not match.</summary>
internal sealed class FileIndex(string path) : IIndexTarget
{
    public string SignaturePath => path + SignedIndex.SignatureSuffix;

    public async Task<SignedIndex?> ReadAsync(CancellationToken cancellationToken) =>
        File.Exists(path)
            ? new(
                await File.ReadAllBytesAsync(path, cancellationToken),
                File.Exists(SignaturePath) ? await File.ReadAllTextAsync(SignaturePath, cancellationToken) : ""
            )
            : null;

    public Task WriteAsync(SignedIndex index, CancellationToken cancellationToken)
    {
        AtomicFile.Write(SignaturePath, index.Signature, FileModes.Public);
        AtomicFile.Write(path, index.Content, FileModes.Public);
        return Task.CompletedTask;
    }
}
