using Cpctl.Api.Contract;

namespace Cpctl.NodeLocal.Jobs;

/// <summary>
/// The paths of one remote command's files on its node, all in directories that only root can enter. They lie outside cpctl's usual
/// directories, because the command itself may archive those directories, and because a kubeadm node does not have them.
/// </summary>
public sealed class RemoteJobPaths
{
    public const int IdLength = 16;
    public const string Sockets = "run/cpctl-runs";
    public const string WorkPrefix = "var/lib/cpctl-run-";
    public const string InputFolder = "in";
    public const string ResultFolder = "out";

    /// <summary>How long a work directory is kept although no job uses it: a workstation may still be copying cpctl into it.</summary>
    private static readonly TimeSpan MinimumAge = TimeSpan.FromHours(1);

    private readonly NodePaths _node;

    /// <exception cref="CpctlException">Bad input (exit code 2): the text is not a valid run id.</exception>
    public RemoteJobPaths(NodePaths node, string id)
    {
        if (!IsId(id))
            throw new CpctlException(ExitCode.BadInput, $"{id} is not a run", "its id has 16 hexadecimal digits", "Let cpctl start it.");
        (_node, Id) = (node, id);
    }

    /// <summary>The directory in which the command creates a file for the workstation.</summary>
    public string Results => Path.Combine(Work, ResultFolder);

    internal string Id { get; }

    internal string Socket => _node.At($"{Sockets}/{Id}");

    /// <summary>The directory for the command's files. It is created on demand, so a command without files runs on a full disk.</summary>
    internal string Work => _node.At(WorkPrefix + Id);

    /// <summary>The file with the keys that decrypt the command's backup. It is in /run, so that they never reach a disk.</summary>
    internal string Keys => $"{Socket}.keys";

    internal void CreateWork() => DirectoryCreator.Ensure(Work, FileModes.SecretDirectory);

    internal void RemoveInputs()
    {
        File.Delete(Keys);
        Delete(Path.Combine(Work, InputFolder));
    }

    internal void RemoveResults() => Delete(Results);

    internal void Remove()
    {
        File.Delete(Keys);
        Delete(Work);
        File.Delete(Socket);
    }

    /// <summary>Removes the files that other remote commands left behind because the machine rebooted or they never started.</summary>
    internal void RemoveLeftovers(DateTimeOffset now)
    {
        var (parent, prefix) = (new DirectoryInfo(Path.GetDirectoryName(Work)!), Path.GetFileName(WorkPrefix));
        foreach (var folder in parent.Exists ? parent.GetDirectories($"{prefix}*") : [])
        {
            var id = folder.Name[prefix.Length..];
            if (
                IsId(id)
                && id != Id
                && !Path.Exists(_node.At($"{Sockets}/{id}"))
                && folder.LastWriteTimeUtc < (now - MinimumAge).UtcDateTime
            )
            {
                folder.Delete(recursive: true);
            }
        }
    }

    private static bool IsId(string text) => text.Length == IdLength && text.All(char.IsAsciiHexDigitLower);

    private static void Delete(string directory)
    {
        if (Directory.Exists(directory))
            Directory.Delete(directory, recursive: true);
    }
}
