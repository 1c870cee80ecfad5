using System.Text.Json;
using System.Text.Json.Serialization;

namespace Cpctl.NodeLocal;

/// <summary>
/// An append-only log of started and finished steps, one JSON object per line, each synced before <see cref="Append"/> returns. After a
/// kill, the next run reads it and resumes. Only one process writes at a time (see <see cref="FileLock"/>).
/// </summary>
public sealed class PhaseJournal : IDisposable
{
    /// <summary>The name suffix of the previous file of a rotated journal.</summary>
    public const string EarlierSuffix = ".1";

    /// <summary>The minimum number of entries that a rotated journal keeps in memory.</summary>
    private const int Remembered = 1000;

    private readonly Lock _gate = new();
    private readonly string _path;
    private readonly TimeProvider _time;
    private readonly long? _limit;
    private readonly List<PhaseJournalEntry> _entries;
    private FileStream _stream;

    /// <param name="path">The .jsonl file; created with mode 0600 if it is missing.</param>
    /// <param name="limit">The size in bytes at which the file is rotated to NAME.1, replacing any earlier NAME.1. Null disables rotation,
    /// for operations that need every entry in order to resume.</param>
    public PhaseJournal(string path, TimeProvider time, long? limit = null)
    {
        (_path, _time, _limit) = (path, time, limit);
        DirectoryCreator.Ensure(Path.GetDirectoryName(Path.GetFullPath(path))!);
        _entries = [.. Read(path, out var torn)];
        Torn = torn;
        TrimEntries();
        var isNew = !File.Exists(path);
        _stream = Open(path, FileMode.OpenOrCreate);
        if (isNew)
            HostPlatform.Current.SyncDirectory(Path.GetDirectoryName(Path.GetFullPath(path))!);
    }

    /// <summary>The number of unreadable lines found on opening, half-written because of a power loss or a full disk.</summary>
    public int Torn { get; }

    /// <summary>
    /// All entries, oldest first, including those of earlier processes. A rotated journal keeps at least the newest thousand.
    /// </summary>
    public IReadOnlyList<PhaseJournalEntry> Entries
    {
        get
        {
            lock (_gate)
                return [.. _entries];
        }
    }

    /// <summary>
    /// Reads a journal, including its last rotated file. A missing journal is empty, and lines torn by a crash are skipped.
    /// </summary>
    public static IReadOnlyList<PhaseJournalEntry> Read(string path) => Read(path, out _);

    /// <summary>Returns the newest entries of the journal, oldest first.</summary>
    public IReadOnlyList<PhaseJournalEntry> Newest(int count)
    {
        lock (_gate)
            return _entries.GetRange(Math.Max(0, _entries.Count - count), Math.Min(count, _entries.Count));
    }

    /// <exception cref="IOException">The entry was not written, and no part of it is in the file.</exception>
    public void Append(string phase, string? step, PhaseJournalState state, string? detail = null)
    {
        var entry = new PhaseJournalEntry(_time.GetUtcNow(), phase, step, state, detail);
        byte[] line = [.. JsonSerializer.SerializeToUtf8Bytes(entry, NodeJson.Default.PhaseJournalEntry), (byte)'\n'];
        lock (_gate)
        {
            if (_limit is not null && !File.Exists(_path))
                Reopen();

            if (_limit is { } limit && _stream.Length > 0 && _stream.Length + line.Length > limit)
                Rotate();
            Write(line);
            _entries.Add(entry);
            TrimEntries();
        }
    }

    /// <summary>Returns the latest journal entry of a step, or of the phase itself if no step is given; null if there is none.</summary>
    public PhaseJournalEntry? Last(string phase, string? step = null) =>
        Entries.LastOrDefault(entry => entry.Phase == phase && entry.Step == step);

    /// <summary>True if the latest entry of the phase or step is "done".</summary>
    public bool IsDone(string phase, string? step = null) => Last(phase, step)?.State == PhaseJournalState.Done;

    public void Dispose() => _stream.Dispose();

    private static FileStream Open(string path, FileMode mode)
    {
        var stream = new FileStream(
            path,
            new FileStreamOptions
            {
                Mode = mode,
                Access = FileAccess.ReadWrite,
                Share = FileShare.ReadWrite,
                BufferSize = 0,
                UnixCreateMode = FileModes.Secret,
            }
        );
        if (stream.Length == 0)
            LibC.GiveToRoot(path);
        return stream;
    }

    private static List<PhaseJournalEntry> Read(string path, out int torn)
    {
        torn = 0;
        var entries = new List<PhaseJournalEntry>();
        foreach (var file in new[] { path + EarlierSuffix, path }.Where(File.Exists))
        {
            using var stream = new FileStream(file, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
            using var reader = new StreamReader(stream);
            while (reader.ReadLine() is { } line)
            {
                var entry = JournalLineParser.Parse(line, out var isWhole);
                if (entry is not null)
                    entries.Add(entry);
                if (!isWhole)
                    torn++;
            }
        }

        return entries;
    }

    /// <summary>
    /// Appends a line. A half-written last line, even one from this process, is terminated first so that it can't corrupt the new one.
    /// </summary>
    private void Write(byte[] line)
    {
        var before = _stream.Length;
        try
        {
            var isTorn = before > 0 && LastByte(before) != '\n';
            _stream.Seek(before, SeekOrigin.Begin);
            _stream.Write(isTorn ? [(byte)'\n', .. line] : line);
            HostPlatform.Current.Sync(_stream);
        }
        catch (IOException)
        {
            CutOff(before);
            throw;
        }
    }

    /// <summary>Recreates the journal file after it was deleted while this process had it open.</summary>
    private void Reopen()
    {
        DirectoryCreator.Ensure(Path.GetDirectoryName(Path.GetFullPath(_path))!);
        var next = Open(_path, FileMode.OpenOrCreate);
        _stream.Dispose();
        _stream = next;
    }

    private int LastByte(long length)
    {
        _stream.Seek(length - 1, SeekOrigin.Begin);
        return _stream.ReadByte();
    }

    private void CutOff(long length)
    {
        try
        {
            _stream.SetLength(length);
        }
        catch (IOException)
        {
            // Leave the partial line in the journal; the next write terminates it.
        }
    }

    /// <summary>Rotates the file. If that fails, the file keeps growing, because the record matters more than the size limit.</summary>
    private void Rotate()
    {
        FileStream? next = null;
        try
        {
            next = Open(_path + ".new", FileMode.Create);
            if (LibC.Rename(_path, _path + EarlierSuffix) != 0)
                return;
            if (LibC.Rename(_path + ".new", _path) != 0)
            {
                _ = LibC.Rename(_path + EarlierSuffix, _path);
                return;
            }

            HostPlatform.Current.SyncDirectory(Path.GetDirectoryName(Path.GetFullPath(_path))!);
            (_stream, next) = (next, _stream);
        }
        catch (IOException)
        {
            // Ignore the failed rotation, and keep appending to the current journal file.
        }
        finally
        {
            next?.Dispose();
        }
    }

    private void TrimEntries()
    {
        // Drop old entries from memory in batches, because each removal shifts all remaining entries.
        if (_limit is not null && _entries.Count >= 2 * Remembered)
            _entries.RemoveRange(0, _entries.Count - Remembered);
    }
}

/// <param name="Phase">The name of an operation's phase. Users see these names.</param>
/// <param name="Step">The step inside the phase, or null for the phase as a whole.</param>
/// <param name="State">started, done or failed.</param>
/// <param name="Detail">Details for the user. Never a secret.</param>
public sealed record PhaseJournalEntry(DateTimeOffset Time, string Phase, string? Step, PhaseJournalState State, string? Detail);

[JsonConverter(typeof(JsonStringEnumConverter<PhaseJournalState>))]
public enum PhaseJournalState
{
    [JsonStringEnumMemberName("started")]
    Started,

    [JsonStringEnumMemberName("done")]
    Done,

    [JsonStringEnumMemberName("failed")]
    Failed,
}
