using Cpctl.NodeLocal;

namespace Cpctl.Updates.Releases.Publishing;

/// <summary>
/// An index and its signature as two local files. Each is replaced atomically; a reader between the two writes sees a signature mismatch.
/// </summary>
internal sealed class FileReleaseIndexLocation(string path) : IWritableReleaseIndexLocation
{
    public string SignaturePath => path + SignedReleaseIndex.SignatureSuffix;

    public async Task<SignedReleaseIndex?> ReadAsync(CancellationToken cancellationToken) =>
        File.Exists(path)
            ? new(
                await File.ReadAllBytesAsync(path, cancellationToken),
                File.Exists(SignaturePath) ? await File.ReadAllTextAsync(SignaturePath, cancellationToken) : ""
            )
            : null;

    public Task WriteAsync(SignedReleaseIndex index, CancellationToken cancellationToken)
    {
        AtomicFile.Write(SignaturePath, index.Signature, FileModes.Public);
        AtomicFile.Write(path, index.Content, FileModes.Public);
        return Task.CompletedTask;
    }
}
