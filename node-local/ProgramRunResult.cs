using System.ComponentModel;
using System.Diagnostics;
using Cpctl.Api.Contract;

namespace Cpctl.NodeLocal;

/// <summary>The output of a finished program; <see cref="ExitCode"/> is -1 if the program could not be started.</summary>
public sealed record ProgramRunResult(int ExitCode, string Output, string Error)
{
    public static async Task<ProgramRunResult> RunAsync(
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
            };
            using var process = ExternalPrograms.Start(start);
            var output = process.StandardOutput.ReadToEndAsync(cancellationToken);
            var error = process.StandardError.ReadToEndAsync(cancellationToken);
            await process.WaitForExitAsync(cancellationToken);
            return new ProgramRunResult(process.ExitCode, await output, await error);
        }
        catch (Win32Exception e)
        {
            return new ProgramRunResult(-1, "", e.Message);
        }
    }
}
