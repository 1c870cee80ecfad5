using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Bootstrap.Sequence;

/// <summary>
/// What a sequence was begun with, in a file that tells how to go on. Written whole; damaged all the same when its disk is, or when
/// somebody edits it.
/// </summary>
public static class RecordFile
{
    /// <param name="path">The file.</param>
    /// <param name="read">Takes it apart; a field that is missing or of another type may throw whatever JSON nodes throw.</param>
    /// <returns>Null when there is none.</returns>
    /// <exception cref="CpctlException">Refused (3): it is there and damaged, and without it nobody knows how to go on.</exception>
    public static T? TryRead<T>(string path, Func<JsonObject, T> read)
        where T : class
    {
        if (!File.Exists(path))
            return null;
        try
        {
            return read(StrictJson.Parse(File.ReadAllBytes(path)) as JsonObject ?? throw new JsonException("it is not a JSON object"));
        }
        catch (Exception e)
            when (e is JsonException or InvalidOperationException or FormatException or ArgumentException or NullReferenceException)
        {
            throw new CpctlException(
                ExitCode.Refused,
                $"{path} is damaged",
                "it records how to continue an unfinished command on this node, and it can't be read: "
                    + $"{(e is NullReferenceException ? "a field is missing" : e.Message)}",
                "Restore the file, or move it away to forget the unfinished command. Nothing was changed.",
                e
            );
        }
    }
}
