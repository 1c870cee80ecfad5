using Cpctl.Agent.Planning;
using Cpctl.Agent.State;
using Cpctl.Api.Contract.Configuration;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Images;
using Cpctl.NodeLocal.Kubelets;
using Cpctl.NodeLocal.Registries;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Rendering.Components;

namespace Cpctl.Agent.MainLoop;

/// <summary>Executes one step and records it in the journal. Every step can be repeated after any interruption.</summary>
internal sealed class StepExecutor(
    NodeDependencies parts,
    StagedRevisionStore revisions,
    ExitedContainerCleanup exited,
    RevisionFailureDescriber failures
)
{
    /// <summary>The phase name under which the journal records every step.</summary>
    public const string Phase = "apply";

    /// <summary>
    /// The grace period for a container that is restarted. An API server needs it to drain; other components stop within a second.
    /// </summary>
    private static readonly TimeSpan RestartGrace = TimeSpan.FromMinutes(1);

    /// <summary>
    /// The grace period for a container that is restarted because a directory that it mounts was deleted. It has no clients to drain.
    /// </summary>
    private static readonly TimeSpan RemountGrace = TimeSpan.FromSeconds(10);

    private ControlPlaneDependencies ControlPlane =>
        parts.ControlPlane ?? throw new InvalidOperationException("a worker's revision has neither etcd nor an API server");

    public async Task<StepOutcome> ExecuteAsync(ApplyStep step, NodeObservation node, CancellationToken cancellationToken)
    {
        if (!step.IsAction)
            return step is ApplyStep.Wait ? StepOutcome.Waiting : StepOutcome.Idle;

        var detail = $"revision {node.Target.Number}";
        parts.Journal.Append(Phase, step.Text, PhaseJournalState.Started, detail);
        parts.Upkeep?.KeepEvidence(step, node);
        await DoAsync(step, node, cancellationToken);
        parts.Journal.Append(Phase, step.Text, PhaseJournalState.Done, detail);
        return step is ApplyStep.HandOver ? StepOutcome.HandedOver : StepOutcome.Done;
    }

    /// <summary>Restarts the kubelet, which registers its Node only at startup. Pods keep running.</summary>
    public void RegisterNode(string request)
    {
        parts.Journal.Append("register", "restart the kubelet, so that it makes its Node again", PhaseJournalState.Started, request);
        KubeletRestartRequester.Request(parts.Paths);
        parts.Memory.Update(state => state with { RegisteredNode = request });
        parts.Journal.Append("register", "restart the kubelet, so that it makes its Node again", PhaseJournalState.Done, request);
    }

    private async Task DoAsync(ApplyStep step, NodeObservation node, CancellationToken cancellationToken)
    {
        switch (step)
        {
            case ApplyStep.Prepare:
                await parts.Preparation.PrepareAsync(node.Target, cancellationToken);
                parts.Memory.PreparedFor = node.Target.Number;
                parts.Memory.Prepared?.Invoke();
                break;
            case ApplyStep.Restage(var slot):
                revisions.Restage(node.Target.Number, slot);
                break;
            case ApplyStep.PullImage(var image):
                await PullAsync(image, node.Target.KubeletBinary, cancellationToken);
                break;
            case ApplyStep.WriteKubeletFiles(var onTrial):
                foreach (var (name, uid) in KubeletSteps.UidsToPin(node))
                    parts.Manifests.PinUid(name, uid);
                if (onTrial)
                    parts.KubeletRollbackGuard.Begin(node.Target, node.Settings.VerifyTimeout);
                WriteKubeletFiles(node.Target);
                break;
            case ApplyStep.EndKubeletTrial:
                parts.KubeletRollbackGuard.End();
                break;
            case ApplyStep.StartKubeletProof:
                await exited.ForgetAsync(KubeletTestPodManifest.PodName, cancellationToken);
                parts.Manifests.Write(KubeletSteps.TestPod(node));
                break;
            case ApplyStep.NoteKubeletProof:
                parts.Memory.Update(state => state with { KubeletProvedFor = node.Target.Number });
                break;
            case ApplyStep.WriteManifest(var pod):
                await exited.ForgetAsync(pod.PodName, cancellationToken);
                Start(pod, node.Target);
                break;
            case ApplyStep.RemoveManifest remove:
                parts.Manifests.Remove(remove.PodName);
                if (remove.DrainedContainer is { } drained)
                    await ControlPlane.Etcd.DrainAsync(drained, cancellationToken);
                break;
            case ApplyStep.ArchiveManifest(var stray):
                parts.Manifests.Archive(stray);
                break;
            case ApplyStep.WriteMemberIdentity:
                ControlPlane.Etcd.WriteIdentity();
                break;
            case ApplyStep.MarkMemberStarted:
                ControlPlane.Etcd.MarkStarted();
                break;
            case ApplyStep.SkipContentCheck(var skip, _):
                ControlPlane.Etcd.SkipContentCheck(skip);
                break;
            case ApplyStep.ArchiveEtcd(var identity, _):
                ControlPlane.Etcd.Archive(identity);

                // Their exits were about the archived data, and would seem current if the clock is set back.
                foreach (var run in node.Pods.Where(run => ManifestFile.ComponentOf(run.PodName) == ComponentNames.Etcd))
                    await exited.ForgetAsync(run.PodName, cancellationToken);
                break;
            case ApplyStep.MoveLeadership:
                await ControlPlane.Etcd.MoveLeadershipAsync(cancellationToken);
                break;
            case ApplyStep.Redirect(var slot):
                await ControlPlane.Slots.RedirectAsync(slot, cancellationToken);
                break;
            case ApplyStep.OpenFailover(var backends):
                await ControlPlane.Failover.OpenAsync(backends, cancellationToken);
                break;
            case ApplyStep.CloseFailover:
                await ControlPlane.Failover.CloseAsync(cancellationToken);
                break;
            case ApplyStep.ForgetBootstrapEtcd:
                parts.Leftovers.Forget();
                break;
            case ApplyStep.ArchiveBootstrapData:
                parts.Leftovers.ArchiveData();
                break;
            case ApplyStep.RemoveEncryptionConfig(var name):
                Directory.Delete(Path.Combine(parts.Paths.EncryptionConfigDirectory, name), recursive: true);
                break;
            case ApplyStep.Restart restart:
                await RestartAsync(restart, cancellationToken);
                break;
            case ApplyStep.Remount remount:
                await parts.Cri.StopContainerAsync(remount.ContainerId, RemountGrace, cancellationToken);
                break;
            case ApplyStep.Stop stop:
                await parts.Cri.StopContainerAsync(stop.ContainerId, stop.Grace, cancellationToken);
                break;
            case ApplyStep.EndBackOff(var podName):
                await exited.ForgetAsync(podName, cancellationToken);
                break;
            case ApplyStep.Commit(var revision):
                parts.Memory.Update(state => state.Committed(revision));
                parts.KubeletBinaries.Prune(node.Target.KubeletBinary);
                revisions.Prune([revision, .. parts.Memory.State.Previous is { } previous ? [previous] : Array.Empty<long>()]);
                if (parts.Upkeep is { } upkeep)
                    await upkeep.RunAfterCommitAsync(cancellationToken);
                break;
            case ApplyStep.FallBack fallBack:
                var reason = await failures.DescribeAsync(fallBack, node, cancellationToken);
                parts.Memory.Update(state => state.FailedWith(fallBack.Revision, reason, fallBack.MissingImage));
                break;
        }
    }

    /// <summary>Pulls an image. For the kubelet's image, also extracts the binary.</summary>
    private async Task PullAsync(string image, KubeletBinary? kubelet, CancellationToken cancellationToken)
    {
        try
        {
            if (kubelet is not null && kubelet.Image == image)
                await parts.KubeletBinaries.TakeAsync(kubelet, cancellationToken);
            else
                await new ImagePuller(parts.Cri, parts.Paths.RegistryCredentialsFile).PullAsync(image, cancellationToken);
            parts.Memory.ImageProblem = null;
        }
        catch (ImagePullException e)
        {
            parts.Memory.ImageProblem = new ImageProblem(image, e.Message, e.IsRateLimited);
            throw;
        }
        catch (ImageContentException e)
        {
            parts.Memory.ImageProblem = new ImageProblem(image, e.Message, IsRateLimited: false);
            throw;
        }
    }

    private async Task RestartAsync(ApplyStep.Restart restart, CancellationToken cancellationToken)
    {
        // Mark the restart as done first, because the component may be this agent. After a crash here, the user can request it again.
        parts.Memory.Update(state => state with { Restart = state.Restart?.Without(restart.Component) });
        if (restart.ContainerId is not { } container)
            return;

        if (restart.Room is { } room)
            ControlPlane.Etcd.SetRoom(room);
        if (restart.Drains)
            await ControlPlane.Etcd.DrainAsync(container, cancellationToken);
        else
            await parts.Cri.StopContainerAsync(container, RestartGrace, cancellationToken);
    }

    /// <summary>
    /// Starts a static pod by writing its configuration and then its manifest, on which the kubelet acts as soon as it appears.
    /// </summary>
    private void Start(DesiredStaticPod pod, TargetRevision target)
    {
        foreach (var file in target.FilesOf(pod.Component))
        {
            // Restrict the file's mode, because the file may contain secrets of admission plugins or webhooks.
            AtomicFile.Write(parts.Paths.At(file.Path), file.Text, FileModes.Secret);
            FileOwnerSetter.Give(parts.Paths.At(file.Path), pod.User);
        }

        // etcd's pod mounts this directory, and may start before membership.json is written.
        if (pod.Component == ComponentNames.Etcd)
            DirectoryCreator.Ensure(Path.GetDirectoryName(parts.Paths.MembershipFile)!);

        parts.Manifests.Write(pod);
    }

    private void WriteKubeletFiles(TargetRevision target)
    {
        // Record the change first, so that a kubelet that never recovers fails the revision even if the agent is killed here.
        parts.Memory.Update(state => state with { KubeletRewrittenFor = target.Number, KubeletProvedFor = null });
        parts.Manifests.Remove(KubeletTestPodManifest.PodName);
        parts.KubeletBinaries.Use(target.KubeletBinary);
        foreach (var file in target.KubeletFiles)
            AtomicFile.Write(parts.Paths.At(file.Path), file.Text, FileModes.Secret);

        KubeletRestartRequester.Request(parts.Paths);
    }
}
