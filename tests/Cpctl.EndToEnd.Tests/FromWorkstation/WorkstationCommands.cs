using Cpctl.DevCluster.Nodes;
using Cpctl.DevCluster.Processes;
using Cpctl.DevCluster.Workstations;

namespace Cpctl.EndToEnd.Tests.FromWorkstation;

/// <summary>The workstation's commands, with the checks that their tests share.</summary>
internal static class WorkstationCommands
{
    public static Task<CommandResult> CpctlAsync(this SshWorkstation workstation, params string[] arguments) =>
        workstation.RunAsync(arguments, onLine: null, Cancellation);

    public static Task<CommandResult> ApplyAsync(this SshWorkstation workstation, params string[] options) =>
        workstation.CpctlAsync(["apply", "-f", "cluster.yaml", .. options]);

    public static Task<CommandResult> RecoverAsync(this SshWorkstation workstation, params string[] options) =>
        workstation.CpctlAsync(["recover", "-f", "cluster.yaml", .. options]);

    public static Task<CommandResult> ApplyWithDropAsync(this SshWorkstation workstation, Node node, string step) =>
        workstation.WithDropAsync(node, step, "apply");

    /// <summary>Runs a command with the cluster's file, and ends the node's ssh sessions as soon as it reports a step for it.</summary>
    public static async Task<CommandResult> WithDropAsync(this SshWorkstation workstation, Node node, string step, params string[] command)
    {
        Task? drop = null;
        var result = await workstation.RunAsync(
            [.. command, "-f", "cluster.yaml"],
            line =>
            {
                if (line.Contains($"{node.Address}: {step}", StringComparison.Ordinal))
                    drop ??= node.BashAsync("kill $(ps -u admin -o pid=,comm= | awk '$2 == \"sshd\" {print $1}')");
            },
            Cancellation
        );
        await (drop ?? throw new InvalidOperationException($"{command[0]} did not reach {step} on {node.Name}: {result.Error}"));
        return result;
    }

    public static CommandResult Says(this CommandResult result, int exitCode, params string[] texts)
    {
        var printed = result.Output + result.Error;
        Assert.True(result.ExitCode == exitCode, $"exit code {result.ExitCode} instead of {exitCode}:\n{printed}");
        Assert.All(texts, text => Assert.Contains(text, printed, StringComparison.Ordinal));
        return result;
    }

    public static async Task<string> NodeNamesAsync(this Node node) =>
        string.Join(' ', (await node.ListAsync("controlplanenodes")).Select(one => (string?)one["metadata"]!["name"]));
}
