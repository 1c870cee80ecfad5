using System.Globalization;
using Cpctl.Recovery.Destinations;
using Cpctl.Workstation.Hosts;
using Cpctl.Workstation.Ssh;

namespace Cpctl.Workstation.Recover;

/// <summary>A backup directory on a host, read over ssh so that the host needs no cpctl. A missing directory is empty.</summary>
internal sealed class RemoteBackupDir(RemoteHost host, string path) : IBackupDestination
{
    private const string List = """[ ! -d "$1" ] || find -L "$1" -maxdepth 1 -type f ! -name '.*' -exec stat -Lc '%s %Y %n' {} +""";

    private const string ListFolders = """for folder in "$1"/*/; do [ ! -d "$folder" ] || basename "$folder"; done""";

    private readonly Dictionary<string, DateTimeOffset> _modified = new(StringComparer.Ordinal);

    public string Location => path;

    /// <summary>When a listed file was last written.</summary>
    public DateTimeOffset? ModifiedAt(string name) => _modified.TryGetValue(name, out var time) ? time : null;

    public async Task<IReadOnlyList<StoredFile>> ListAsync(CancellationToken cancellationToken)
    {
        var files = new List<StoredFile>();
        foreach (var line in (await RunAsync(new RemoteScript(List, path), cancellationToken)).Split('\n'))
        {
            if (
                line.Split(' ', 3) is [var size, var time, var file]
                && long.TryParse(size, CultureInfo.InvariantCulture, out var bytes)
                && uint.TryParse(time, CultureInfo.InvariantCulture, out var seconds)
                && _modified.TryAdd(Path.GetFileName(file), DateTimeOffset.FromUnixTimeSeconds(seconds))
            )
            {
                files.Add(new StoredFile(Path.GetFileName(file), bytes));
            }
        }

        return files;
    }

    public async Task<IReadOnlyList<string>> ListFoldersAsync(CancellationToken cancellationToken) =>
        (await RunAsync(new RemoteScript(ListFolders, path), cancellationToken)).Split('\n', StringSplitOptions.RemoveEmptyEntries);

    public IBackupDestination Folder(string name) => new RemoteBackupDir(host, $"{path}/{name}");

    public async Task<bool> HasAsync(string name, CancellationToken cancellationToken) =>
        (await host.RunAsync(new RemoteScript("""[ -f "$1" ]""", $"{path}/{name}"), cancellationToken)).ExitCode == 0;

    public async Task<byte[]> ReadAsync(string name, CancellationToken cancellationToken)
    {
        var text = await RunAsync(new RemoteScript("""base64 <"$1" """, $"{path}/{name}"), cancellationToken);
        var bytes = new byte[text.Length];
        return Convert.TryFromBase64String(text, bytes, out var length)
            ? bytes[..length]
            : throw new IOException($"{name} arrived damaged");
    }

    public async Task<Stream> OpenAsync(string name, CancellationToken cancellationToken) =>
        new MemoryStream(await ReadAsync(name, cancellationToken));

    public Task StoreAsync(string name, Stream content, CancellationToken cancellationToken) => throw ReadOnly();

    public Task<FileDeletionResult> DeleteAsync(string name, CancellationToken cancellationToken) => throw ReadOnly();

    public void Dispose()
    {
        // There is nothing to dispose: the host owns the connection.
    }

    private IOException ReadOnly() => new($"{path} on {host.Label} is opened only for reading");

    private async Task<string> RunAsync(RemoteScript script, CancellationToken cancellationToken) =>
        await host.RunAsync(script, cancellationToken) is var result && result.ExitCode == 0
            ? result.Output
            : throw new IOException(result.Error.Trim());
}
