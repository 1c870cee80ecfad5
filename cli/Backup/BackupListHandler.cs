using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cli.Services;
using Cpctl.Cli.Terminal;
using Cpctl.KubeClient;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.PointsInTime;

namespace Cpctl.Cli.Backup;

/// <summary><c>cpctl backup list</c>: lists the cluster's EtcdBackup objects, or the backup files in a directory or bucket.</summary>
internal sealed class BackupListHandler(CliServices services)
{
    /// <summary>Lists the EtcdBackup objects in order of creation, newest last.</summary>
    public async Task<int> ObjectsAsync(ClusterTarget kubeconfig, OutputFormat format, CancellationToken cancellationToken)
    {
        using var client = ClusterConnection.Open(services, kubeconfig);
        var backups = await ApiErrorTranslator.ExplainAsync(() =>
            client.ListAllAsync(ResourceTypes.EtcdBackups, null, null, cancellationToken)
        );
        BackupListFormatter.Write(services.Console.Out, format, backups);
        return (int)ExitCode.Done;
    }

    /// <summary>
    /// Lists the backup files in a directory or bucket from the metadata stored beside them, newest first. Needs no key and no cluster.
    /// </summary>
    public async Task<int> PlaceAsync(string place, ClusterTarget kubeconfig, OutputFormat format, CancellationToken cancellationToken)
    {
        // Without an explicit kubeconfig, open a bucket with this machine's AWS settings: ~/.kube/config may point to a lost cluster.
        var access = kubeconfig.IsDefault ? services.Backups : services.BackupsOf(kubeconfig);
        using var store = await new BundleStoreOpener(access).OpenAsync(place, cancellationToken);
        var bundles = await BackupErrorTranslator.ExplainAsync(place, () => store.ListAsync(cancellationToken));
        var spans = await BackupErrorTranslator.ExplainAsync(place, () => RestorableRange.ListAsync(store, bundles, cancellationToken));
        BackupListFormatter.Write(services.Console.Out, format, bundles, spans);
        return (int)ExitCode.Done;
    }
}
