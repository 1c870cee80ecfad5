using System.Collections.Concurrent;
using Cpctl.NodeLocal;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Segments;

namespace Cpctl.Recovery.Continuous;

/// <summary>
/// The on-disk queue of segments that are not uploaded yet. Files are not fsynced, because that would slow etcd on the same disk, and etcd
/// still has the changes after a crash. One thread adds segments, and another takes them.
/// </summary>
/// <param name="limit">The maximum size of the queue in bytes.</param>
/// <param name="warn">Receives the name and the fault of each file that can't be read.</param>
internal sealed class SegmentSpool(string directory, long limit, Action<string> warn)
{
    private readonly ConcurrentQueue<StoredSegment> _waiting = new();
    private long _bytes;

    public bool IsFull => Interlocked.Read(ref _bytes) >= limit;

    public SegmentName? Oldest => _waiting.TryPeek(out var oldest) ? oldest.Name : null;

    /// <summary>Keeps the segments queued before an agent restart, if they follow those at the destination. Deletes the rest.</summary>
    /// <param name="stored">The newest segment at the destination; null if there is none.</param>
    /// <returns>The newest segment that is kept; null if none is.</returns>
    public Segment? Recover(SegmentName? stored)
    {
        DirectoryCreator.Ensure(directory, FileModes.SecretDirectory);
        Segment? last = null;
        foreach (var file in Directory.GetFiles(directory).Order(StringComparer.Ordinal))
        {
            if (
                SegmentName.TryParse(Path.GetFileName(file)) is { } name
                && ((last?.Name ?? stored) is not { } before || name.Follows(before))
                && TryRead(name) is { } segment
            )
            {
                Enqueue(last = segment);
            }
            else
            {
                File.Delete(file);
            }
        }

        return last;
    }

    public void Add(Segment segment)
    {
        using (var file = SecretFile.Create(At(segment.Name), FileMode.Create))
            file.Write(segment.Content);
        Enqueue(segment);
    }

    /// <returns>Null if the file is damaged or gone.</returns>
    public Segment? TryRead(SegmentName name)
    {
        try
        {
            return Segment.Read(name, File.ReadAllBytes(At(name)));
        }
        catch (Exception e) when (e is InvalidDataException or FileNotFoundException or DirectoryNotFoundException)
        {
            warn($"segment {At(name)} is dropped from the spool: {e.Message.TrimEnd('.')}");
            return null;
        }
    }

    public void RemoveOldest()
    {
        if (!_waiting.TryDequeue(out var oldest))
            return;

        Interlocked.Add(ref _bytes, -oldest.SizeBytes);
        File.Delete(At(oldest.Name));
    }

    private void Enqueue(Segment segment)
    {
        Interlocked.Add(ref _bytes, segment.Content.Length);
        _waiting.Enqueue(new StoredSegment(segment.Name, segment.Content.Length));
    }

    private string At(SegmentName name) => Path.Combine(directory, name.ToString());
}
