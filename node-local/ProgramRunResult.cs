using System.ComponentModel;
using System.Diagnostics;
using Cpctl.Api.Contract;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Resilience;

namespace Cpctl.NodeLocal;

/// <summary>The output of a finished program; <see cref="ExitCode"/> is -1 if the program could not be started.</summary>
public sealed record ProgramRunResult(int ExitCode, string Output, string Error)
{
    /// <summary>systemctl's errors for a lost connection to systemd. Its exit code is the same as for a unit that failed.</summary>
    private static readonly string[] LostConnection =
    [
        "Transport endpoint is not connected",
        "Connection reset by peer",
        "disconnected from message bus",
    ];

    /// <summary>
    /// Runs a program in the C locale. Repeats systemctl if it lost its connection, also when another program such as env(1) starts it.
    /// That may restart a unit twice, which is safer than a restart that is lost.
    /// </summary>
    public static Task<ProgramRunResult> RunAsync(string program, IReadOnlyList<string> arguments, CancellationToken cancellationToken) =>
        arguments.Prepend(program).Any(word => Path.GetFileName(word) == "systemctl")
            ? RetryPipeline.SystemdReconnects.RunAsync(
                token => RunOnceAsync(program, arguments, token),
                _ => false,
                Network.Current.Time,
                cancellationToken,
                run => run.ExitCode != 0 && LostConnection.Any(text => run.Error.Contains(text, StringComparison.Ordinal))
            )
            : RunOnceAsync(program, arguments, cancellationToken);

    private static async Task<ProgramRunResult> RunOnceAsync(
        string program,
        IReadOnlyList<string> arguments,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var start = new ProcessStartInfo(program, arguments)
            {
                UseShellExecute = false,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
                // Callers match the programs' messages, which other locales translate.
                Environment = { ["LC_ALL"] = "C" },
            };
            using var process = ExternalPrograms.Start(start);
            var (output, error) = await process.ReadAllTextAsync(cancellationToken);
            await process.WaitForExitAsync(cancellationToken);
            return new ProgramRunResult(process.ExitCode, output, error);
        }
        catch (Win32Exception e)
        {
            return new ProgramRunResult(-1, "", e.Message);
        }
    }
}
