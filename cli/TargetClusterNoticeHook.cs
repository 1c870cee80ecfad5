using System.CommandLine;
using System.CommandLine.Parsing;
using Cpctl.Api.Contract;
using Cpctl.Cli.Options;
using Cpctl.Cli.Remote;
using Cpctl.Cli.Services;
using Cpctl.Workstation.Files;

namespace Cpctl.Cli;

/// <summary>
/// Makes every command that changes something (<see cref="ParsedCommandLine.IsWrite"/>) first print which cluster it targets. A command
/// that uses a kubeconfig does so when <see cref="ClusterConnection"/> reads that file; for the others, this class prints it.
/// </summary>
internal static class TargetClusterNoticeHook
{
    /// <summary>The options that forward a command from this node to another machine.</summary>
    private static readonly string[] Elsewhere = ["--host", "--node", "--kubeconfig", "--context", "--cluster-file"];

    public static async Task NameAsync(ParseResult parsed, CliServices services, CancellationToken cancellationToken)
    {
        var command = parsed.CommandResult.Command;
        var path = CommandNameFormatter.Of(command);
        var isWrite = parsed.Action == command.Action && new ParsedCommandLine(parsed).IsWrite;

        // Print no target for read-only commands, or for a restore on a new machine, whose kubeconfig only supplies a bucket's settings.
        if (!isWrite || (path == "restore" && Given("--in-place") is null))
            return;

        // These commands change the cluster of the node on which they run, regardless of $KUBECONFIG.
        var isOnNode =
            path == "reset"
            || CommandPlacementTable.All.GetValueOrDefault(path)?.Place is CommandLocation.ControlPlane or CommandLocation.NamedNode;
        var line = services.TargetClusterLine;
        line.Require();
        if (path == "join")
            line.Write(parsed.CommandResult.Tokens[0].Value, "to join");
        else if ((isOnNode || path is "apply" or "recover") && Given("--filename") is { Tokens: [var file] })
            line.Write((await ClusterFile.ReadAsync(file.Value, cancellationToken)).Endpoint, $"file {file.Value}");
        else if (isOnNode && Array.TrueForAll(Elsewhere, name => Given(name) is null))
            NameOwnCluster(services);

        OptionResult? Given(string name) =>
            parsed.CommandResult.Children.OfType<OptionResult>().FirstOrDefault(given => !given.Implicit && given.Option.Name == name);
    }

    private static void NameOwnCluster(CliServices services)
    {
        if (ClusterConnection.ThisNode(services.Paths) is { } node)
        {
            services.TargetClusterLine.Write($"https://{node.Endpoint}", $"node {node.Name}");
            return;
        }

        try
        {
            // On a kubeadm node, read admin.conf only for the side effect: AccessOf prints the target cluster.
            _ = ClusterConnection.AccessOf(services, new ClusterTarget(services.Paths.AdminKubeconfig));
        }
        catch (CpctlException)
        {
            // This machine is not a node, so print nothing. A command that needs a node reports that itself.
        }
    }
}
