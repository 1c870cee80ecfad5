using Cpctl.Api.Contract;
using Cpctl.Recovery.Age;
using Cpctl.Recovery.Bundles;
using Cpctl.StaticPods.Rollouts;
using Cpctl.Workstation.Files;
using Cpctl.Workstation.Hosts;
using Cpctl.Workstation.Ssh;

namespace Cpctl.Workstation.Apply;

/// <summary>
/// <c>cpctl apply</c>: turns the hosts in a cluster file into the cluster's nodes. It keeps no state: every run inspects the hosts.
/// </summary>
public sealed class ClusterApply(ClusterFile file, SshOptions ssh, TimeProvider time, IHostProgress progress)
{
    /// <summary>
    /// The script that runs <c>cpctl bootstrap</c>: the configuration ($1) goes to stdin, the credentials ($2) to a pipe.
    /// </summary>
    private const string BootstrapWithCredentials = """
        configuration=$1 credentials=$2
        shift 2
        printf %s "$credentials" | { printf %s "$configuration" | cpctl "$@" --registry-credentials=/dev/fd/3; } 3<&0
        """;

    public bool IsDryRun { get; init; }

    /// <summary>Whether to remove nodes that are no longer in the cluster file.</summary>
    public bool Prunes { get; init; }

    /// <summary>How long to follow the rollout; null not to wait for it.</summary>
    public TimeSpan? RolloutLimit { get; init; }

    public async Task<ApplyOrRecoverReport> RunAsync(CancellationToken cancellationToken)
    {
        await file.ReadObjectsAsync(cancellationToken);
        using var run = new ApplyAndRecoverSteps(file, ssh, IsDryRun, time, progress) { Drains = Prunes, FollowsFile = true };
        return await run.ReportAsync(async () =>
        {
            await run.OpenAsync(cancellationToken);
            var isNew = run.Fleet.Hosts.All(host => host.Facts is { IsBare: true });
            if (!run.Fleet.Hosts.Any(host => host is { IsNode: true, IsControlPlane: true }))
            {
                await CreateAsync(run, cancellationToken);
                if (IsDryRun)
                    return;
            }

            run.RegistryCredentials = ReadCredentialsOrNote(run);

            // A cluster that was just created from the file needs no preview of it.
            var request = run.Request(isNew ? null : file.Objects, isDryRun: true);
            var (apiHost, found) = await KubectlHost.FindAsync(run.ControlPlaneNodes, request, time, cancellationToken);
            apiHost.Fleet = IsDryRun ? null : run.Fleet;
            var spec = new ClusterSpecApplier(file, run, apiHost, IsDryRun, RolloutLimit, time);
            run.FollowRollout = async token => (await spec.FollowAsync(token)).Phase == RolloutPhase.Complete;
            found = await spec.ApplyAsync(found, cancellationToken);
            await run.RunAsync(apiHost, found, member => Prunes && member.WasListed, cancellationToken);
            if (IsDryRun)
                return;
            await spec.FinishAsync(cancellationToken);
            await FetchBackupAsync(run, apiHost, cancellationToken);
        });
    }

    /// <summary>Returns an error if the cluster may already exist, although no control plane was found; otherwise null. Pure.</summary>
    internal static CpctlException? ObjectionToCreate(IReadOnlyList<RemoteHost> hosts, string? existingKubeconfig)
    {
        const string what = "no new cluster is created";
        if (hosts.FirstOrDefault(host => host is { IsControlPlane: true, Facts: null }) is { } silent)
        {
            return new(
                silent.Failure!.Code,
                what,
                $"{silent.Label} could not be examined, and may have the cluster already",
                "Correct its error or remove it from the file, and run the same command again."
            );
        }

        var evidence =
            hosts.FirstOrDefault(host => host.Facts is { IsBare: false, IsBootstrapping: false }) is { } left
                ? $"{left.Label} belongs to a cluster whose control-plane nodes are gone"
            : existingKubeconfig is not null ? $"{existingKubeconfig} belongs to a cluster that no host has"
            : null;
        return evidence is null
            ? null
            : new(
                ExitCode.Refused,
                what,
                evidence,
                "To get that cluster back, run `cpctl recover -f FILE`. For a new one, reset its nodes and move its kubeconfig away."
            );
    }

    /// <summary>A running cluster keeps its registry credentials if the file's can't be read.</summary>
    private string? ReadCredentialsOrNote(ApplyAndRecoverSteps run)
    {
        try
        {
            return file.ReadRegistryCredentials();
        }
        catch (CpctlException e)
        {
            run.Notes.Add($"The cluster keeps its registry credentials, because {e.What}: {e.Why}");
            return null;
        }
    }

    private async Task CreateAsync(ApplyAndRecoverSteps run, CancellationToken cancellationToken)
    {
        var hosts = run.Fleet.Hosts;
        if (ObjectionToCreate(hosts, File.Exists(file.Kubeconfig) ? file.Kubeconfig : null) is { } objection)
            throw objection;

        // Refuse unusable credentials before any host is changed.
        var credentials = file.ReadRegistryCredentials();
        var key =
            file.HasBackupSettings ? null
            : File.Exists(file.RecoveryKey) ? AgeKeyReader.Read([file.RecoveryKey])[0]
            : AgeIdentity.Create();
        var configuration = file.FirstConfiguration(key?.Recipient.ToString());
        await run.PrepareAsync(run.Fleet.Working, configuration, cancellationToken);

        // Prefer a host with an unfinished bootstrap, because a bootstrap on another host would create a second cluster.
        var first = hosts.FirstOrDefault(host => host.Facts is { IsBootstrapping: true })
            ?? run.Fleet.Working.FirstOrDefault(host => host.IsControlPlane);
        if (first is { Failure: null } && !IsDryRun)
        {
            if (key is not null && !File.Exists(file.RecoveryKey))
                LocalFiles.Write(file.RecoveryKey, key.ToKeyFile(time.GetUtcNow()));
            if (key is not null)
                run.Notes.Add($"Backups are encrypted to {file.RecoveryKey}. Keep a copy elsewhere: without it, nobody can open them.");
            await Fleet.EachAsync(
                [first],
                host => BootstrapAsync(run, host, configuration, credentials, cancellationToken),
                cancellationToken
            );
        }

        if (first is not { Failure: null })
        {
            throw new CpctlException(
                ExitCode.Failed,
                "the cluster has no first node",
                first is null ? "no control-plane host is ready" : $"{first.Label} failed",
                "Correct the errors above, and run the same command again."
            );
        }

        if (hosts.All(host => host.IsControlPlane) && file.Spec.Kubelet?.Configuration?["registerWithTaints"] is null)
            run.Notes.Add("No node takes workloads: add a worker, or remove the control plane's taint with `kubectl taint`.");
        first.Changes.Add("bootstrap");
        foreach (var other in run.Fleet.Working.Where(host => IsDryRun && host != first))
            other.Changes.Add("join");
    }

    private async Task BootstrapAsync(
        ApplyAndRecoverSteps run,
        RemoteHost host,
        string configuration,
        string? credentials,
        CancellationToken cancellationToken
    )
    {
        string[] arguments = ["bootstrap", "--config=-", .. host.Naming, .. run.Setup.Ignored];
        var script = credentials is not null
            ? new RemoteScript(BootstrapWithCredentials, [configuration, credentials, .. arguments])
            : RemoteScript.Cpctl(arguments).With(configuration);
        await host.DoAsync("bootstrap", script, cancellationToken);
        await host.SurveyAsync(time, cancellationToken);
        host.Rest($"node {host.Name}");
    }

    private async Task FetchBackupAsync(ApplyAndRecoverSteps run, KubectlHost apiHost, CancellationToken cancellationToken)
    {
        var note = await new BackupDownloader(file.BackupFolder, time).RunAsync(
            async token => (apiHost.LastAnswer is { Backup.File: not null } last ? last : await apiHost.StateAsync(token)).Backup,
            [.. run.ControlPlaneNodes],
            cancellationToken
        );
        if (note is not null)
            run.Notes.Add(note);
    }
}
