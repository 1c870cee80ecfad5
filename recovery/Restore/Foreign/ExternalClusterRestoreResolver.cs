using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Install;
using Cpctl.Bootstrap.Nodes;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Host;

namespace Cpctl.Recovery.Restore.Foreign;

/// <summary>
/// Resolves the restore request from the snapshot, the configuration, this machine and the saved settings of an interrupted run.
/// </summary>
internal sealed class ExternalClusterRestoreResolver(IHost host, ICri cri, NodePaths paths)
{
    /// <summary>
    /// The first value of the epoch, which counts a cluster's bootstraps, restores and recoveries. A cluster that cpctl did not create has
    /// no earlier epoch.
    /// </summary>
    private const long FirstEpoch = 1;

    /// <param name="snapshot">A description that uniquely identifies the snapshot.</param>
    /// <param name="config">The user's configuration, with schema defaults applied.</param>
    /// <exception cref="CpctlException">Exit code 2: bad input. Exit code 3: this node has another unfinished command.</exception>
    public async Task<BootstrapRequestResolver.BootstrapInput> ResolveAsync(
        RestoreArguments arguments,
        string snapshot,
        ControlPlane config,
        CancellationToken cancellationToken
    )
    {
        var node = NodeNaming.From(arguments.NodeName, arguments.NodeIp, host);
        var given = new SavedBootstrapSettings(node.Name, node.Ip, config, config, new RestoreOrigin(snapshot, LastRevision: 0, FirstEpoch))
        {
            SecondIp = node.In(config.Spec, host).SecondIp,
        };
        if (SavedBootstrapSettings.TryLoad(paths) is { } begun && BootstrapJournal.Finished(paths) is null)
        {
            RestoreRequestResolver.RefuseOther(begun, node, snapshot);
            RefuseDrift(begun, given);
            return new BootstrapRequestResolver.BootstrapInput(begun, IsResumed: true, AlreadyDone: null);
        }

        RestoreRequestResolver.RefuseMember(paths, isBundle: false);

        var existing = config with { Spec = KubeProxyEnabledDefault.OfExistingCluster(config.Spec, isOwn: false) };
        var completed = await new NewClusterDefaults(cri).CompleteAsync(existing, node, cancellationToken);
        return new BootstrapRequestResolver.BootstrapInput(given with { ControlPlane = completed }, IsResumed: false, AlreadyDone: null);
    }

    private static void RefuseDrift(SavedBootstrapSettings begun, SavedBootstrapSettings given)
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
