using Cpctl.Api.Contract;
using Cpctl.NodeLocal;

namespace Cpctl.Adoption.Nodes;

/// <summary>Runs this machine's kubeadm.</summary>
internal static class KubeadmCli
{
    private const int QuotedLines = 5;

    /// <param name="command">The words of the command, such as "init phase certs all".</param>
    /// <exception cref="CpctlException">Exit code 1: kubeadm failed. The message quotes the end of its output.</exception>
    public static async Task RunAsync(string command, string configuration, string[] options, CancellationToken cancellationToken)
    {
        var run = await ProgramRunResult.RunAsync(
            "kubeadm",
            [.. command.Split(' '), "--config", configuration, .. options],
            cancellationToken
        );
        if (run.ExitCode != 0)
        {
            var lines = string.Join('\n', run.Error.Trim().Split('\n').TakeLast(QuotedLines));
            throw new CpctlException(ExitCode.Failed, $"kubeadm {command} failed", lines, "Correct this, then run the same command again.");
        }
    }
}
