using System.Security.Cryptography;
using Cpctl.Api.Contract;
using Cpctl.Bootstrap.Install;
using Cpctl.NodeLocal.Jobs;
using Cpctl.Pki.Credentials;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Handover;
using Cpctl.Workstation.Files;
using Cpctl.Workstation.Ssh;

namespace Cpctl.Workstation.Runner;

/// <summary>The workstation's files that a command reads or creates, and their names below the run's directory on the node.</summary>
internal sealed class TransferredFiles(RemoteCommand command) : IDisposable
{
    /// <summary>Inputs up to this size are searched for a recovery key, which must not be uploaded. Every backup is larger.</summary>
    private const int LongestKeyFile = 1 << 16;

    private readonly Dictionary<int, string> _names = [];
    private readonly Dictionary<string, string> _paths = new(StringComparer.Ordinal);
    private readonly Lazy<DirectoryInfo> _copies = new(() => Directory.CreateTempSubdirectory("cpctl-input-"));
    private string? _target;
    private string? _partial;

    /// <summary>The files to send: their names on the node, and their paths here.</summary>
    public List<(string Name, string Path)> Inputs { get; } = [];

    /// <summary>Whether the command writes its file to standard output, which is then not text.</summary>
    public bool IsResultOnOutput => command.Result is { } index && command.Arguments[index] == "-";

    private string? GivenResult => command.Result is { } index && !IsResultOnOutput ? Path.GetFullPath(command.Arguments[index]) : null;

    /// <summary>
    /// Keeps only the server and the certificates of a node's kubeconfig, because other fields could make kubectl run a program.
    /// </summary>
    /// <exception cref="CpctlException">The text is not such a kubeconfig (exit code 3).</exception>
    public static string Rebuilt(string kubeconfig)
    {
        try
        {
            return RemoteCredentialCheck.RebuildKubeconfig(kubeconfig, trusted: null).Text;
        }
        catch (InvalidDataException e)
        {
            throw new CpctlException(ExitCode.Refused, "the node's kubeconfig is refused", e.Message, "Use another node.", e);
        }
    }

    /// <summary>Finds the inputs, and checks that the result can be written.</summary>
    /// <exception cref="CpctlException">An input is missing (exit code 2), or is a key, or the output file exists (both 3).</exception>
    public async Task FindAsync(Func<Stream> openInput, CancellationToken cancellationToken)
    {
        foreach (var index in command.Inputs.Where(one => RemoteCommand.IsLocal(command.Arguments[one])))
        {
            var (given, folder) = (command.Arguments[index], $"{RemoteJobPaths.InputFolder}/{index}");
            if (Directory.Exists(given))
            {
                (_names[index], _paths[given]) = ($"{folder}/backups", given);
                Inputs.AddRange(BackupsIn(given).Select(file => ($"{_names[index]}/{file}", Path.Combine(given, file))));
                continue;
            }

            _names[index] = $"{folder}/{Path.GetFileName(given)}";
            _paths[given] = await ReadableAsync(given, openInput, cancellationToken);
            if (command.ReadsClusterFile && _paths[given] == given)
                _paths[given] = await WithoutHostsAsync(given, cancellationToken);
            Inputs.Add((_names[index], _paths[given]));
            if (File.Exists(given + BundleMetadata.Suffix) && BundleMetadata.IsBundleName(Path.GetFileName(given)))
                Inputs.Add((_names[index] + BundleMetadata.Suffix, given + BundleMetadata.Suffix));
        }

        if (GivenResult is { } result)
        {
            LocalFiles.RequireAbsent(result);
            BeginResult(result);
            _names[command.Result!.Value] = $"{RemoteJobPaths.ResultFolder}/{Path.GetFileName(result)}";
        }
    }

    /// <summary>Adds to a key request which of its backups are local files, and their paths.</summary>
    public FileKeyRequest WithLocalFiles(FileKeyRequest request) =>
        request with
        {
            Sources = [.. request.Sources.Select(one => one with { Location = _paths.GetValueOrDefault(one.Location, one.Location) })],
            LocalFiles = [.. _paths.Values],
        };

    /// <param name="directory">The run's directory on the node.</param>
    public string[] ArgumentsIn(string directory) =>
        [.. command.Arguments.Select((text, index) => _names.TryGetValue(index, out var name) ? $"{directory}/{name}" : text)];

    /// <summary>Replaces the node's paths in the command's output with the matching paths on the workstation.</summary>
    public string Localize(string text, string directory)
    {
        foreach (var (index, name) in _names)
        {
            var local = index == command.Result ? GivenResult : command.Arguments[index];
            text = text.Replace($"{directory}/{name}", local, StringComparison.Ordinal);
        }

        return command.HasResult
            ? text.Replace($"{directory}/{RemoteJobPaths.ResultFolder}/", Path.GetFullPath("./"), StringComparison.Ordinal)
            : text;
    }

    /// <summary>
    /// Stores one frame of the command's output file. If the user gave no path, the node chooses the name, which must look like those that
    /// cpctl generates and have no directory.
    /// </summary>
    /// <exception cref="CpctlException">The node sent a file that the command does not create (exit code 1).</exception>
    public void Receive(RemoteJobFrame frame)
    {
        if (frame.Kind == FrameKind.Data && _target is not null)
        {
            File.AppendAllBytes(_partial!, frame.Payload);
        }
        else if (frame.Kind == FrameKind.File && command.HasResult && (GivenResult is not null || IsGenerated(frame.Text)))
        {
            _target = GivenResult ?? Path.GetFullPath(frame.Text);
            BeginResult(_target);
        }
        else
        {
            throw new CpctlException(ExitCode.Failed, "the node sent a file", "the command creates no such file", "Examine the node.");
        }
    }

    /// <summary>Renames the received result file to its final name, if the node has sent one.</summary>
    public void KeepResult()
    {
        if (_target is null)
            return;
        if (command.ReturnsKubeconfig)
            File.WriteAllText(_partial!, Rebuilt(File.ReadAllText(_partial!)));
        using (var file = File.OpenWrite(_partial!))
            file.Flush(flushToDisk: true);
        LocalFiles.RequireAbsent(_target);
        File.Move(_partial!, _target);
    }

    public void Dispose()
    {
        if (File.Exists(_partial))
            File.Delete(_partial);
        if (_copies.IsValueCreated)
            _copies.Value.Delete(recursive: true);
    }

    private static bool IsGenerated(string name) =>
        name.StartsWith("cpctl-", StringComparison.Ordinal)
        && name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '.');

    private static bool IsBundleOrRecord(string name) =>
        BundleMetadata.IsBundleName(Path.GetExtension(name) == BundleMetadata.Suffix ? Path.GetFileNameWithoutExtension(name) : name);

    /// <summary>Lists only backup files (bundles, metadata, segments), because the directory may also hold the recovery key.</summary>
    private static List<string> BackupsIn(string directory)
    {
        var root = new DirectoryInfo(directory);
        List<string> files =
        [
            .. root.EnumerateFiles().Select(file => file.Name).Where(IsBundleOrRecord),
            .. from folder in root.EnumerateDirectories("segments-*")
            from file in folder.EnumerateFiles("*.segment")
            select $"{folder.Name}/{file.Name}",
        ];
        return files.Count > 0
            ? files
            : throw new CpctlException(
                ExitCode.BadInput,
                $"{directory} has no backups",
                "the directory exists on this machine, so the node's own is not used",
                "Name one file, or a directory with backups."
            );
    }

    /// <summary>Returns the path of a file that can be read more than once. A pipe is copied to such a file first.</summary>
    private async Task<string> ReadableAsync(string given, Func<Stream> openInput, CancellationToken cancellationToken)
    {
        var path = given;
        try
        {
            await using var source = given == "-" ? openInput() : File.OpenRead(given);
            if (given == "-" || !source.CanSeek)
            {
                await using var copy = LocalFiles.Create(path = Path.Combine(_copies.Value.FullName, $"{Inputs.Count}"));
                await source.CopyToAsync(copy, cancellationToken);
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new CpctlException(ExitCode.BadInput, $"{given} can't be read", e.Message, "Correct the path or its permissions.", e);
        }

        var text = new FileInfo(path).Length <= LongestKeyFile ? await File.ReadAllTextAsync(path, cancellationToken) : "";
        return text.Contains("AGE-SECRET-KEY-1", StringComparison.OrdinalIgnoreCase)
            ? throw new CpctlException(
                ExitCode.Refused,
                $"{given} is not sent to a node",
                "it contains a recovery key, which never leaves this machine",
                "Check the order of the arguments."
            )
            : path;
    }

    /// <summary>Returns the path of a copy of a cluster file with manifests inlined and no Hosts. Other files are not copied.</summary>
    private async Task<string> WithoutHostsAsync(string given, CancellationToken cancellationToken)
    {
        if ((await ConfigFile.ReadChangesAsync(given, cancellationToken)).Hosts is null)
            return given;
        var path = Path.Combine(_copies.Value.FullName, Path.GetFileName(given));
        var file = await ClusterFile.ReadAsync(given, cancellationToken);
        await File.WriteAllTextAsync(path, await file.ReadObjectsAsync(cancellationToken), cancellationToken);
        return path;
    }

    /// <summary>Creates an empty temporary file beside the target for the command's output, replacing any earlier one.</summary>
    private void BeginResult(string target)
    {
        if (File.Exists(_partial))
            File.Delete(_partial);
        _partial = $"{target}.{RandomNumberGenerator.GetHexString(8, lowercase: true)}.partial";
        LocalFiles.Create(_partial).Dispose();
    }
}
