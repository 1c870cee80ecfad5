using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Cpctl.Api.Contract;

namespace Cpctl.Workstation.Ssh;

/// <summary>
/// One ssh connection to a root shell, which runs scripts one after the other. Scripts and their input are sent on the shell's standard
/// input, and a random marker ends their output. A script's input is sent only once the shell has asked for it, because the shell could
/// otherwise read it ahead as part of the script.
/// </summary>
internal sealed class SshSession : IDisposable
{
    /// <summary>The PATH of all scripts. sudo's own lacks /usr/local/bin on some systems.</summary>
    private const string RemotePath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

    private static readonly TimeSpan LoginLimit = TimeSpan.FromMinutes(1);

    private readonly Process _ssh;
    private readonly SemaphoreSlim _turn = new(1, 1);
    private readonly string _marker = NewMarker();
    private CpctlException? _dropped;

    private SshSession(Process ssh) => _ssh = ssh;

    /// <exception cref="CpctlException">The host can't be reached, its key is wrong, or the user can't become root.</exception>
    public static async Task<SshSession> OpenAsync(
        SshTarget target,
        SshOptions options,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        if (target.Problem is { } problem)
        {
            throw new CpctlException(
                ExitCode.BadInput,
                $"{(target.User is null ? "" : $"{target.User}@")}{target} is not a host",
                problem,
                "Use [USER@]ADDRESS, or an alias of ~/.ssh/config."
            );
        }

        // The remote command is a constant, so that no variable text passes through the user's login shell.
        var route = await ProxyJumpTranslator.ArgumentsAsync(target, options, cancellationToken);
        var session = new SshSession(Start(options, [.. route, .. options.ArgumentsFor(target), "sh"]));
        try
        {
            using var limit = new CancellationTokenSource(LoginLimit, time);
            await using var tooLate = limit.Token.Register(session.Kill);
            await session.BecomeRootAsync(cancellationToken);
            return session;
        }
        catch
        {
            session.Dispose();
            throw;
        }
    }

    /// <exception cref="CpctlException">The connection dropped (exit code 4). The script may still run on the host.</exception>
    public Task<RemoteScriptResult> RunAsync(RemoteScript script, CancellationToken cancellationToken) =>
        RunAsync(script, "", cancellationToken);

    /// <summary>Runs a script with a file open as descriptor 9. The file stays open, with any lock on it, until the session ends.</summary>
    /// <param name="file">A constant path.</param>
    public Task<RemoteScriptResult> RunHoldingAsync(string file, RemoteScript script, CancellationToken cancellationToken) =>
        RunAsync(script, $"exec 9>>{file}\n", cancellationToken);

    /// <summary>Runs the session's last script, and connects its standard input and output to streams of bytes.</summary>
    /// <param name="script">It must not print before it has read input: the session's line reader would consume those bytes.</param>
    /// <exception cref="CpctlException">The connection dropped (exit code 4).</exception>
    public async Task<RemoteScriptResult> StreamAsync(RemoteScript script, Stream input, Stream output, CancellationToken cancellationToken)
    {
        await using var interruption = cancellationToken.Register(Kill);
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var errors = _ssh.StandardError.ReadToEndAsync(cancellationToken);
        await SendAsync($"{{\necho {_marker}\n{script.ToSubshell()}\nexit\n}}\n");
        await ReadAsync(_ssh.StandardOutput, _marker, _ => { });
        var forwarding = ForwardAsync(input, ended.Token);
        await _ssh.StandardOutput.BaseStream.CopyToAsync(output, cancellationToken);
        await ended.CancelAsync();
        await forwarding;
        await _ssh.WaitForExitAsync(cancellationToken);

        // Exit codes up to 128 are the script's. ssh itself fails with 255, and a signal gives a code above 128.
        return _ssh.ExitCode is >= 0 and <= 128
            ? new RemoteScriptResult(_ssh.ExitCode, "", await errors)
            : throw SshErrorTranslator.Dropped(await errors);
    }

    public void Dispose()
    {
        Kill();
        _ssh.Dispose();
        _turn.Dispose();
    }

    private static string NewMarker() => $"cpctl-{RandomNumberGenerator.GetHexString(32)}";

    internal static Process Start(SshOptions options, IEnumerable<string> arguments)
    {
        try
        {
            return ExternalPrograms.Start(
                new ProcessStartInfo(options.Program, arguments)
                {
                    UseShellExecute = false,
                    RedirectStandardInput = true,
                    RedirectStandardOutput = true,
                    RedirectStandardError = true,
                    StandardOutputEncoding = Encoding.UTF8,
                    StandardErrorEncoding = Encoding.UTF8,
                }
            );
        }
        catch (Win32Exception e)
        {
            throw new CpctlException(ExitCode.BadInput, "ssh can't be started", e.Message, "Install OpenSSH's client.", e);
        }
    }

    /// <summary>Starts the root shell, skipping banners and the output of login scripts on both streams.</summary>
    private async Task BecomeRootAsync(CancellationToken cancellationToken)
    {
        await using var interruption = cancellationToken.Register(Kill);

        // Use a separate end-of-output marker for the login, because other users see it in sudo's arguments. The scripts' marker is secret.
        var marker = NewMarker();

        // sudo drops SSH_CONNECTION, which tells at which of its addresses the host was reached.
        var start = $"export PATH={RemotePath} LC_ALL=C SSH_CONNECTION=\"$1\"; umask 022; cd /; echo {marker}; echo {marker} >&2; exec sh";
        var shell = $"sh -c '{start}' sh \"$SSH_CONNECTION\"";
        var printed = new StringBuilder();
        var errors = ReadAsync(_ssh.StandardError, marker, line => printed.Append(line).Append('\n'));
        await SendAsync($"if [ \"$(id -u)\" = 0 ]; then exec {shell}; else exec env LC_ALL=C sudo -n {shell}; fi\n");
        var isRoot = await ReadAsync(_ssh.StandardOutput, marker, _ => { }) is not null;
        await errors;
        cancellationToken.ThrowIfCancellationRequested();
        if (!isRoot)
            throw SshErrorTranslator.NotConnected(printed.ToString());
    }

    private async Task<RemoteScriptResult> RunAsync(RemoteScript script, string preamble, CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken);
        try
        {
            if (_dropped is not null)
                throw _dropped;
            await using var interruption = cancellationToken.Register(Kill);
            return await ExchangeAsync(script, preamble, cancellationToken);
        }
        finally
        {
            _turn.Release();
        }
    }

    private async Task<RemoteScriptResult> ExchangeAsync(RemoteScript script, string preamble, CancellationToken cancellationToken)
    {
        await using var input = script.Input?.Invoke();
        var (output, error) = (new StringBuilder(), new StringBuilder());
        var errors = ReadAsync(_ssh.StandardError, _marker, line =>
        {
            error.Append(line).Append('\n');
            script.OnError?.Invoke(line);
        });

        // The shell reads the whole brace group before it runs it, so input that the script does not read is discarded, never executed.
        var run = input is null
            ? $"{script.ToSubshell()} </dev/null"
            : $"echo {_marker}\n{{ head -c {input.Length} || kill $$; }} | "
                + $"{{ {script.ToSubshell()}; code=$?; cat >/dev/null; exit $code; }}";
        await SendAsync($"{{\n{preamble}{run}\necho {_marker}$?\necho {_marker} >&2\n}}\n");
        var sending = input is not null && await ReadAsync(_ssh.StandardOutput, _marker, _ => { }) is not null ? SendAsync(input) : null;
        var code = await ReadAsync(_ssh.StandardOutput, _marker, script.OnOutput ?? (line => output.Append(line).Append('\n')));
        await Task.WhenAll(errors, sending ?? Task.CompletedTask);
        cancellationToken.ThrowIfCancellationRequested();
        return int.TryParse(code, CultureInfo.InvariantCulture, out var number)
            ? new RemoteScriptResult(number, output.ToString(), error.ToString())
            : throw (_dropped = SshErrorTranslator.Dropped(error.ToString()));
    }

    /// <returns>The text after the marker; null if the stream ended first.</returns>
    private static async Task<string?> ReadAsync(StreamReader stream, string marker, Action<string> onLine)
    {
        while (await stream.ReadLineAsync(CancellationToken.None) is { } line)
        {
            var at = line.IndexOf(marker, StringComparison.Ordinal);
            if (at != 0)
                onLine(at < 0 ? line : line[..at]);
            if (at >= 0)
                return line[(at + marker.Length)..];
        }

        return null;
    }

    private async Task SendAsync(string text)
    {
        using var bytes = new MemoryStream(Encoding.UTF8.GetBytes(text));
        await SendAsync(bytes);
    }

    private async Task SendAsync(Stream bytes)
    {
        try
        {
            await bytes.CopyToAsync(_ssh.StandardInput.BaseStream, CancellationToken.None);
            await _ssh.StandardInput.BaseStream.FlushAsync(CancellationToken.None);
        }
        catch (IOException)
        {
            // Kill ssh: either it has already exited, or a local file can't be read and the host would wait forever for the rest. The tasks
            // that read ssh's output then report the exit.
            Kill();
        }
    }

    private async Task ForwardAsync(Stream input, CancellationToken cancellationToken)
    {
        var (buffer, host) = (new byte[1 << 16], _ssh.StandardInput.BaseStream);
        try
        {
            for (int read; (read = await input.ReadAsync(buffer, cancellationToken)) > 0; await host.FlushAsync(cancellationToken))
                await host.WriteAsync(buffer.AsMemory(0, read), cancellationToken);
            await host.DisposeAsync();
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            // Ignore the write error: the script or ssh has ended, and the output reader reports that.
        }
    }

    private void Kill() => _ssh.Kill();
}
