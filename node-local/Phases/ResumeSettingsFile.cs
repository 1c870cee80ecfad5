using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.NodeLocal.Phases;

/// <summary>
/// Reads the JSON file with the settings of an unfinished command, such as bootstrap. The file is written atomically, but a disk fault or a
/// manual edit can still damage it.
/// </summary>
public static class ResumeSettingsFile
{
    /// <param name="read">Parses the object. It need not catch the exceptions for missing or mistyped fields.</param>
    /// <returns>The parsed settings; null if the file does not exist.</returns>
    /// <exception cref="CpctlException">Exit code 3: the file is damaged, so the command can't be resumed.</exception>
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
