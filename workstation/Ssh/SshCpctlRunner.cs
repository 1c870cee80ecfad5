using System.Buffers.Text;
using System.Security.Cryptography;
using Cpctl.Api.Contract;

namespace Cpctl.Workstation.Ssh;

/// <summary>Runs one command of a node's own cpctl over ssh, for the option --host.</summary>
public sealed class SshCpctlRunner(SshTarget target, SshOptions options, TimeProvider time, TextWriter output, TextWriter error)
{
    private const int CommandNotFound = 127;

    /// <summary>The script that runs a command, and prints the name, the SHA-256 and the content of the file that it created.</summary>
    private const string CreateAndSend = """
        folder=$(mktemp -d /var/tmp/cpctl.XXXXXX)
        trap 'rm -rf "$folder"' EXIT
        trap 'exit 1' HUP PIPE TERM
        cd "$folder"
        code=0
        cpctl "$@" >/dev/null || code=$?
        for file in cpctl-*; do
          [ -f "$file" ] || continue
          printf '%s\n' "$file"
          sha256sum <"$file" | cut -c1-64
          base64 -w 65536 "$file"
        done
        exit $code
        """;

    /// <returns>The command's exit code.</returns>
    public Task<int> RunAsync(IReadOnlyList<string> arguments, CancellationToken cancellationToken) =>
        RunAsync(RemoteScript.Cpctl(arguments) with { OnOutput = output.WriteLine }, cancellationToken);

    /// <summary>Runs a command that creates a file in its current directory, moves the file to this machine, and prints its path.</summary>
    /// <param name="file">Where to write; null for the current directory, under the name that the command chose.</param>
    /// <returns>The command's exit code.</returns>
    public async Task<int> FetchAsync(IReadOnlyList<string> arguments, string? file, CancellationToken cancellationToken)
    {
        if (file is not null)
            LocalFiles.RequireAbsent(file);
        var partial = $"{file ?? "cpctl"}.{RandomNumberGenerator.GetHexString(8, lowercase: true)}.partial";
        try
        {
            var head = new List<string>();
            await using var stream = LocalFiles.Create(partial);
            var script = new RemoteScript(CreateAndSend, arguments)
            {
                OnOutput = line =>
                {
                    if (head.Count < 2)
                        head.Add(line);
                    else if (Base64.IsValid(line)) // A dropped connection cuts the last line short.
                        stream.Write(Convert.FromBase64String(line));
                },
            };
            var code = await RunAsync(script, cancellationToken);
            if (head is not [var name, var hash])
                return code;
            stream.Flush(flushToDisk: true);
            stream.Position = 0;
            if (Convert.ToHexStringLower(await SHA256.HashDataAsync(stream, cancellationToken)) != hash)
                throw new CpctlException(ExitCode.Failed, "the file arrived damaged", "its SHA-256 differs", "Run the command again.");
            stream.Close();
            file = Path.GetFullPath(file ?? $"cpctl-{Path.GetFileName(name).Replace("cpctl-", "", StringComparison.Ordinal)}");
            LocalFiles.RequireAbsent(file);
            File.Move(partial, file);
            await output.WriteLineAsync(file, CancellationToken.None);
            return code;
        }
        finally
        {
            if (File.Exists(partial))
                File.Delete(partial);
        }
    }

    private async Task<int> RunAsync(RemoteScript script, CancellationToken cancellationToken)
    {
        using var session = await SshSession.OpenAsync(target, options, time, cancellationToken);
        var result = await session.RunAsync(script with { OnError = error.WriteLine }, cancellationToken);
        return result.ExitCode != CommandNotFound
            ? result.ExitCode
            : throw new CpctlException(ExitCode.BadInput, $"{target} is not a node", "it has no cpctl", "Name a control-plane node.");
    }
}
