using Cpctl.NodeLocal;

namespace Cpctl.Recovery.Destinations;

/// <summary>A backup destination that is a local directory, created with mode 0700 on the first write.</summary>
/// <param name="isFolder">
/// Whether this is a subfolder for the continuous backup's segments. It may not exist yet, and its many files are never overwritten.
/// </param>
internal sealed class DirectoryDestination(string directory, bool isFolder = false) : IBackupDestination
{
    public string Location { get; } = Path.GetFullPath(directory);

    public string? LocalDirectory => Location;

    public Task<IReadOnlyList<StoredFile>> ListAsync(CancellationToken cancellationToken) =>
        Explained<IReadOnlyList<StoredFile>>(() =>
            isFolder && !Path.Exists(Location)
                ? []
                :
                [
                    .. new DirectoryInfo(Location)
                        .EnumerateFiles()
                        .Where(file => file.Name[0] != '.')
                        .Select(file => new StoredFile(file.Name, file.Length)),
                ]
        );

    public Task<IReadOnlyList<string>> ListFoldersAsync(CancellationToken cancellationToken) =>
        Explained<IReadOnlyList<string>>(() => [.. new DirectoryInfo(Location).EnumerateDirectories().Select(folder => folder.Name)]);

    public IBackupDestination Folder(string name) => new DirectoryDestination(At(name), isFolder: true);

    public Task<bool> HasAsync(string name, CancellationToken cancellationToken) => Task.FromResult(Path.Exists(At(name)));

    public async Task<byte[]> ReadAsync(string name, CancellationToken cancellationToken) =>
        await File.ReadAllBytesAsync(At(name), cancellationToken);

    public Task<Stream> OpenAsync(string name, CancellationToken cancellationToken) =>
        Explained<Stream>(() =>
            new FileStream(At(name), FileMode.Open, FileAccess.Read, FileShare.Read, bufferSize: 1 << 16, useAsync: true)
        );

    public Task StoreAsync(string name, Stream content, CancellationToken cancellationToken)
    {
        if (File.Exists(Location))
            return Task.FromException(new IOException($"{Location} is a file, not a directory"));

        // Keep the mode of an existing directory: it may be a share that someone else manages.
        if (!Directory.Exists(Location))
            DirectoryCreator.Ensure(Location, FileModes.SecretDirectory);
        return AtomicFile.WriteAsync(
            At(name),
            FileModes.Secret,
            output => content.CopyToAsync(output, cancellationToken),
            _ => Task.CompletedTask,
            isNewName: isFolder
        );
    }

    public Task<FileDeletionResult> DeleteAsync(string name, CancellationToken cancellationToken) =>
        Explained(() =>
        {
            File.Delete(At(name));
            return FileDeletionResult.Done;
        });

    public void Dispose()
    {
        // There is nothing to dispose, because no file stays open between calls.
    }

    // Returns a file's path. The name is validated, because it may come from a backup's untrusted metadata file.
    private string At(string name) =>
        name.Length > 0 && Path.GetFileName(name) == name
            ? Path.Combine(Location, name)
            : throw new IOException($"\"{name}\" is not a file name");

    private static Task<T> Explained<T>(Func<T> work)
    {
        try
        {
            return Task.FromResult(work());
        }
        catch (UnauthorizedAccessException e)
        {
            return Task.FromException<T>(new IOException(e.Message, e));
        }
        catch (IOException e)
        {
            return Task.FromException<T>(e);
        }
    }
}
