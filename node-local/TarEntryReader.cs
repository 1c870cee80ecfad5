using System.Formats.Tar;

namespace Cpctl.NodeLocal;

/// <summary>
/// Reads the entries of a tar archive that may be damaged. TarReader reports a damaged header with many exception types, most of which
/// normally indicate a bug; this class maps them to one.
/// </summary>
public static class TarEntryReader
{
#pragma warning disable RS0030 // This is the wrapper that all other code must use.
    /// <returns>The next entry, whose content is readable until the following call; null at the end of the archive.</returns>
    /// <exception cref="InvalidDataException">A header is damaged, or the archive ends within one.</exception>
    /// <exception cref="IOException">The stream can't be read.</exception>
    public static async ValueTask<TarEntry?> NextEntryAsync(TarReader tar, CancellationToken cancellationToken)
    {
        try
        {
            return await tar.GetNextEntryAsync(copyData: false, cancellationToken);
        }
        catch (Exception e) when (IsDamage(e))
        {
            throw new InvalidDataException(e.Message, e);
        }
    }

    /// <inheritdoc cref="NextEntryAsync"/>
    public static TarEntry? NextEntry(TarReader tar)
    {
        try
        {
            return tar.GetNextEntry();
        }
        catch (Exception e) when (IsDamage(e))
        {
            throw new InvalidDataException(e.Message, e);
        }
    }
#pragma warning restore RS0030

    /// <summary>
    /// Whether an exception means a damaged archive. That includes OutOfMemoryException: an extended header can claim up to 2 GiB, which
    /// TarReader allocates before reading.
    /// </summary>
    private static bool IsDamage(Exception e) =>
        e
            is EndOfStreamException
                or FormatException
                or ArgumentException
                or NotSupportedException
                or OverflowException
                or OutOfMemoryException
                or (InvalidOperationException and not ObjectDisposedException);
}
