using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.Bootstrap;
using Cpctl.Bootstrap.Kubeadm;
using Cpctl.Bootstrap.Members;
using Cpctl.Etcd.Observation;
using Cpctl.KubeClient.Http;
using Cpctl.NodeLocal.Host;
using Cpctl.Recovery.Age;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Destinations;

namespace Cpctl.Recovery.Creation;

/// <summary><c>cpctl backup create</c>: an on-demand backup on a control-plane node.</summary>
/// <param name="progress">Receives progress: the source member, the target file and the result.</param>
/// <param name="connect">Connects to the API of the cluster that this node belongs to.</param>
public sealed class BackupCreateCommand(NodeServices services, TextWriter progress, Func<KubernetesClient> connect)
{
    public bool Compress { get; init; }

    /// <summary>The spec that this kubeadm cluster will have once adopted; null unless the backup is part of an adoption.</summary>
    public ControlPlaneSpec? Adopted { get; init; }

    /// <param name="output">Null for a generated name in the current directory.</param>
    /// <param name="recipients">The age recipients to encrypt to; if empty, spec.backup.recipients are used.</param>
    /// <param name="plaintext">Creates an unencrypted bundle.</param>
    /// <param name="dryRun">Only says what would be done.</param>
    /// <param name="cancellationToken">Cancellation leaves no files behind.</param>
    /// <returns>The bundle's file.</returns>
    /// <exception cref="CpctlException">Exit code 1: verification failed; 2: bad input; 3: refused; 4: no etcd member answers.</exception>
    public async Task<string> RunAsync(
        string? output,
        IReadOnlyList<string> recipients,
        bool plaintext,
        bool dryRun,
        CancellationToken cancellationToken
    )
    {
        if (recipients.Count == 0 && !plaintext)
        {
            (recipients, var origin) = await BackupRecipientResolver.ReadAsync(services, connect, cancellationToken);
            if (recipients.Count > 0)
                await SayAsync($"using the recipients of {origin}");
        }

        var readers = AgeKeyReader.Recipients(recipients);
        CheckRecipients(readers, plaintext);
        var node = KubeadmNode.TryRead(services.Paths, services.Host);
        var kubeadm = node is null ? null : KubeadmBackupCollector.Read(node, services.Time);
        if (kubeadm is not null)
            await kubeadm.ChooseEtcdImageAsync(Adopted, cancellationToken);
        using var etcd = node is null ? NodeEtcdAccess.Open(services) : NodeEtcdAccess.Open(node.EtcdClient, node.EtcdServers);
        var maker = new BackupBundleCreator(services.Paths, services.Time, BuildInfo.Version);

        // Lock first: during the wait, the members can change, and the other backup can take the file's name.
        using var only = dryRun
            ? null
            : await BackupErrorTranslator.ExplainAsync(services.Paths.BackupLock, () =>
                maker.LockAsync(() => progress.WriteLineAsync("waiting for another backup on this node"), cancellationToken)
            );
        var view = await etcd.ObserveAsync(cancellationToken);
        var source = SnapshotMemberSelector.Choose(view)
            ?? throw new CpctlException(
                ExitCode.Unreachable,
                "no etcd voter answers",
                view.Problem ?? "none could be reached",
                "Start at least one control-plane node; `cpctl doctor` lists the members that are down."
            );
        var target = Path.GetFullPath(
            output ?? $"cpctl-{CompactTime.Seconds(services.Time.GetUtcNow())}{BundleMetadata.ExtensionOf(!plaintext, Compress)}"
        );
        if (Path.Exists(target))
        {
            throw new CpctlException(
                ExitCode.Refused,
                $"{target} is not overwritten",
                "the file exists and may be a backup that is still needed",
                "Choose another name with -o."
            );
        }

        await SayAsync(
            $"{(dryRun ? "would take" : "taking")} the data of {source.Info.Display} "
                + $"({Role(view, source)}, {Megabytes.Of(source.Status!.DbSize)} MB) into {target}, {Openers(readers)}"
        );
        foreach (var setting in kubeadm?.LeftOut ?? [])
            await SayAsync($"a restore by cpctl leaves out {setting}");
        if (dryRun)
            return target;
        var started = services.Time.GetTimestamp();
        var report = await BackupErrorTranslator.ExplainAsync(target, () =>
            maker.MakeLockedAsync(
                new BundleCreationRequest(target, readers, view, source, etcd.Pool.At(source.Info.ClientUrl!).SnapshotAsync)
                {
                    Kubeadm = kubeadm,
                    Compress = Compress,
                },
                cancellationToken
            )
        );
        await SayAsync(
            $"revision {report.Manifest.Snapshot.Revision}, {report.Snapshot!.Database.Keys} keys, hash {report.Manifest.Snapshot.Hash}; "
                + $"read back and verified ({services.Time.GetElapsedTime(started).TotalSeconds:0.0} s)"
        );
        return kubeadm?.Obstacles is not { Count: > 0 } obstacles
            ? target
            : throw new CpctlException(
                ExitCode.Failed,
                $"{target} is complete, but `cpctl restore` would refuse it",
                string.Join('\n', obstacles),
                "Keep it: it has the snapshot and kubeadm's files. Correct the cluster and create another backup. "
                    + "A field of the spec can also be corrected at the restore, with --patch."
            );
    }

    private static void CheckRecipients(IReadOnlyList<AgeRecipient> readers, bool plaintext)
    {
        if (readers.Count == 0 && !plaintext)
        {
            throw new CpctlException(
                ExitCode.Refused,
                "no recipient was given, and spec.backup has none",
                "a backup contains every Secret and the private keys of all CAs: whoever reads an unencrypted one controls the cluster",
                "Create a key with `cpctl backup keygen -o FILE`, store it elsewhere, "
                    + "and pass the recipient that it prints as --recipient. To create an unencrypted backup, add --plaintext."
            );
        }

        if (readers.Count > 0 && plaintext)
        {
            throw new CpctlException(
                ExitCode.BadInput,
                "--plaintext and --recipient contradict each other",
                "a bundle is either encrypted or not",
                "Remove one of them."
            );
        }
    }

    private static string Role(ClusterView view, ObservedMember member) =>
        !view.IsLinearizable ? "a surviving member: there is NO QUORUM"
        : member.Id == view.Leader?.Id ? "the leader"
        : "a follower";

    private static string Openers(IReadOnlyList<AgeRecipient> readers) =>
        readers.Count == 0 ? "UNENCRYPTED" : $"for {string.Join(", ", readers)}";

    private Task SayAsync(TerminalLine text) => progress.WriteLineAsync(text.ToString());
}
