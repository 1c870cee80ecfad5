namespace Cpctl.Cli.Remote;

/// <summary>Decides whether a command runs locally or is forwarded to a node. It does no I/O.</summary>
internal static class CommandRouter
{
    /// <param name="namesNode">Whether --node is given.</param>
    /// <param name="namesCluster">Whether a kubeconfig, context or cluster file is given that the command itself would not use.</param>
    /// <param name="hasFile">Whether a cluster file (cluster.yaml) is given by an option or by the environment.</param>
    /// <param name="isOnNode">Whether this machine is or was a node. The command then runs locally unless an option forwards it.</param>
    public static CommandRoute Of(CommandLocation place, bool namesNode, bool namesCluster, bool hasFile, bool isOnNode) =>
        place switch
        {
            CommandLocation.Here or CommandLocation.OnlyOnNode => CommandRoute.Local,
            _ when namesNode || namesCluster => CommandRoute.Node,
            CommandLocation.Api => hasFile ? CommandRoute.SshIfApiIsDown : CommandRoute.Local,
            _ when isOnNode || place is CommandLocation.HereOrNode or CommandLocation.NewHost => CommandRoute.Local,
            _ => hasFile ? CommandRoute.Node : CommandRoute.NodeIfKubeconfig,
        };
}

internal enum CommandRoute
{
    Local,
    Node,

    /// <summary>
    /// The command is forwarded to a node if this machine has a kubeconfig. Otherwise it runs locally, and reports what is missing.
    /// </summary>
    NodeIfKubeconfig,
    SshIfApiIsDown,
}
