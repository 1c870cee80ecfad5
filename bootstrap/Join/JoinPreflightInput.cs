using Cpctl.Bootstrap.Preflight;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Host;

namespace Cpctl.Bootstrap.Join;

internal static class JoinPreflightInput
{
    public static PreflightInput Subject(NodeNaming node, bool isWorker, NodePaths paths) =>
        new()
        {
            Paths = paths,
            NodeName = node.Name,
            NodeIp = node.Ip,
            SecondIp = node.SecondIp,
            IsWorker = isWorker,
            IsResumed = JoinJournal.IsUnfinished(paths),
            KubeletFailsOnSwap = null,
        };
}
