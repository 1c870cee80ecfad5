using Cpctl.NodeLocal;
using Cpctl.Workstation.Ssh;

namespace Cpctl.Workstation.Tests.Ssh;

internal static class TestScript
{
    /// <summary>
    /// Another process writes the script: a file that this one has open for writing can't be executed by a parallel test.
    /// </summary>
    public static Task<ProgramRunResult> WriteAsync(string path, string script) =>
        ProgramRunResult.RunAsync("sh", ["-c", "printf '#!/bin/sh\\n%s\\n' \"$1\" >\"$0\"; chmod +x \"$0\"", path, script], Cancellation);

    /// <summary>Writes a script in place of ssh into a folder, beside a sudo that only runs its command.</summary>
    public static async Task<SshOptions> WriteSshAsync(string folder, string script)
    {
        await WriteAsync(Path.Combine(folder, "sudo"), "shift; exec \"$@\"");
        await WriteAsync(Path.Combine(folder, "ssh"), script);
        return new SshOptions { Program = Path.Combine(folder, "ssh") };
    }
}
