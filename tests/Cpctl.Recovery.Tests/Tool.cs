using System.Diagnostics;

namespace Cpctl.Recovery.Tests;

/// <summary>A program of this machine, as a second opinion on what we write.</summary>
internal static class Tool
{
    internal static async Task<string> RunAsync(string program, params string[] arguments)
    {
        var start = new ProcessStartInfo(program, arguments)
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            UseShellExecute = false,
        };
        var run = await Process.RunAndCaptureTextAsync(start, Cancellation);
        Assert.True(run.ExitStatus.ExitCode == 0, $"{program} {string.Join(' ', arguments)}: {run.StandardError}");
        return run.StandardOutput;
    }
}
