using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Node;
using Cpctl.Api.Node.Cri;
using Cpctl.Bootstrap.Host;
using Cpctl.Bootstrap.Install;
using Cpctl.Bootstrap.Nodes;

namespace Cpctl.Recovery.Restore.Foreign;

/// <summary>
/// Makes of a snapshot, the configuration, what the machine says and what an earlier run recorded the one thing that is to be done.
/// </summary>
internal sealed class ForeignRequest(IHost host, ICri cri, NodePaths paths)
{
    /// <summary>The epoch of a cluster that begins; its data is of one that had none.</summary>
    private const long FirstEpoch = 1;

    /// <param name="snapshot">Names the snapshot, and no other one.</param>
    /// <param name="workers">Names of the old cluster's workers.</param>
    /// <param name="config">As the user gave it, defaults of the schema applied.</param>
    /// <exception cref="CpctlException">Bad input (2), or refused (3): something else was begun on this node.</exception>
    public async Task<BootstrapRequest.Resolved> ResolveAsync(
        RestoreArguments arguments,
        string snapshot,
        IEnumerable<string> workers,
        ControlPlane config,
        CancellationToken cancellationToken
    )
    {
        var node = NodeNaming.From(arguments.NodeName, arguments.NodeIp, host);
        var given = new BootstrapRecord(node.Name, node.Ip, config, config, new RestoredFrom(snapshot, LastRevision: 0, FirstEpoch))
        {
            SecondIp = node.In(config.Spec, host).SecondIp,
        };
        if (BootstrapRecord.TryLoad(paths) is { } begun && BootstrapJournal.Finished(paths) is null)
        {
            RestoreRequest.RefuseOther(begun, node, snapshot);
            RefuseDrift(begun, given);
            return new BootstrapRequest.Resolved(begun, IsResumed: true, AlreadyDone: null);
        }

        RestoreRequest.RefuseMember(paths, isBundle: false);
        RestoreRequest.RefuseNameOfWorker(node, workers);

        var existing = config with { Spec = KubeProxyDefault.OfExistingCluster(config.Spec, isOwn: false) };
        var completed = await new ConfigCompletion(cri).CompleteAsync(existing, node, cancellationToken);
        return new BootstrapRequest.Resolved(given with { ControlPlane = completed }, IsResumed: false, AlreadyDone: null);
    }

    private static void RefuseDrift(BootstrapRecord begun, BootstrapRecord given)
    {
        var drift = begun.DriftTo(given);
        if (drift.Count == 0)
            return;
        throw new CpctlException(
            ExitCode.Refused,
            "this node has an unfinished restore with other settings",
            string.Join('\n', drift),
            "Run the command with the original settings and change them afterwards (kubectl edit controlplane cluster), "
                + "or abort the restore with `cpctl reset`."
        );
    }
}
