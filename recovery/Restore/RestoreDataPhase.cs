using Cpctl.Bootstrap.Install;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Launch;
using Cpctl.Etcd.Membership;
using Cpctl.Etcd.Restoration;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Phases;
using Cpctl.NodeLocal.Registries;

namespace Cpctl.Recovery.Restore;

/// <summary>
/// The phase of a restore that writes the backup's keys and etcd data to this machine before anything starts. Bootstrap's temporary etcd
/// then starts on that data and serves the old cluster's objects.
/// </summary>
internal sealed class RestoreDataPhase(InstallContext installation, IClusterRestoreSource cluster) : IPhase
{
    private const string Step = "files";

    public string Name => RestorePhaseNames.Data;

    public async Task RunAsync(IPhaseProgress progress, CancellationToken cancellationToken)
    {
        // Write the backup's data only once: as soon as etcd has started, its data is newer than the backup.
        if (installation.Journal.IsDone(Name, Step))
            return;
        progress.Report("keys");
        cluster.SaveSigners(installation.Paths);

        // Restore the registry credentials only if this machine has none, because existing ones may be newer than the backup's.
        if (!File.Exists(installation.Paths.RegistryCredentialsFile) && cluster.RegistryCredentials is { } credentials)
            new KubeletRegistryCredentials(installation.Paths, installation.Time).Add(credentials);
        var directory = installation.Paths.BootstrapEtcdDataDirectory;

        // Build the data unless it exists. It is renamed into place only when complete, and etcd starts only after this step.
        if (!new DataDirectoryValidator(directory).HasLog)
        {
            progress.Report("etcd's data");
            var member = new RestoredMember(
                MembershipRequests.BootstrapName,
                EtcdUrls.BootstrapPeer(installation.Record.NodeIp),
                InitialClusterToken.Create()
            );
            var restored = installation.Record.Restored!;
            var spec = new RestoredSpec(
                installation.Endpoint,
                installation.Spec.Images.Cpctl ?? "",
                restored.LastRevision,
                restored.Epoch,
                installation.Spec.VirtualIP is not null
            )
            {
                Patch = restored.Patch,
                Node = (installation.Record.NodeName, installation.Record.NodeIp),
                HighestEtcdRevision = restored.HighestEtcdRevision,
            };
            await Task.Run(() => cluster.Build(spec, directory, member, cancellationToken), cancellationToken);
        }

        installation.Journal.Append(Name, Step, PhaseJournalState.Done, installation.Record.Restored?.Backup);
    }
}
