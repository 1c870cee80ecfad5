using Cpctl.Api.Contract;
using Cpctl.NodeLocal;

namespace Cpctl.Recovery.Quorum;

/// <summary>Builds the error for a quorum recovery on a node whose etcd data is unusable.</summary>
internal static class UnusableEtcdDataError
{
    /// <summary>The error that stops a recovery because this node's etcd data is damaged; another surviving node's may be better.</summary>
    public static CpctlException Unusable(NodePaths paths, Exception cause) =>
        new(
            ExitCode.Failed,
            $"this node's etcd data in {paths.EtcdDataDirectory} is damaged",
            cause.Message,
            "It is unchanged. Restart what was stopped with `cpctl recover quorum --abort`, then run the command "
                + "on another surviving node. If there is none, restore the cluster from a backup with `cpctl restore`.",
            cause
        );
}
