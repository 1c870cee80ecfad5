using Cpctl.Agent.Failover;
using Cpctl.Agent.State;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Client;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Kubelets;
using Cpctl.NodeLocal.Phases;
using Cpctl.NodeLocal.Registries;
using Cpctl.Pki.Rotation;
using Cpctl.Pki.Signers;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Bootstrap.Install.Phases;

/// <summary>
/// Writes the kubelet's configuration and the initial manifests, then starts the kubelet. etcd, the API server, the agent and the operator
/// start in parallel and wait for their own dependencies.
/// </summary>
public sealed class KubeletPhase(InstallContext installation) : IPhase
{
    public string Name => PhaseNames.Kubelet;

    public async Task RunAsync(IPhaseProgress progress, CancellationToken cancellationToken)
    {
        var files = FirstNodeFiles.Of(
            installation.Spec,
            installation.Identity,
            installation.Paths,
            installation.Record.Restored,
            installation.SourcedFiles,
            KmsKeys(installation.Signers)
        );
        installation.Revision = files.Revision;

        var (spec, paths) = (installation.Spec, installation.Paths);
        if (installation.RegistryCredentials is { } credentials)
            new KubeletRegistryCredentials(paths, installation.Time).Add(credentials);
        if (new ContainerdRegistryConfig(paths, installation.Time).Apply(spec.Registries).Problem is { } problem)
            progress.Warn(problem);
        var facts = new ClusterRenderInputs(installation.Identity.ClusterId, installation.Endpoint, spec.Images.Cpctl!);
        installation.PullFailures = await new ImagePrePuller(installation.Host, installation.Cri, paths).PullAsync(
            spec.Images.Pause,
            Images.All(spec, facts),
            progress,
            cancellationToken
        );

        var kubelet = new KubeletServiceControl(installation.Host, installation.Paths);

        // Write the initial files only on the first run, so that a rerun does not undo the agent's changes or deletions.
        if (!installation.Journal.IsDone(Name, FirstNodeFiles.Step))
        {
            progress.Report("manifests and configuration");
            await kubelet.StopPackagedAsync(cancellationToken);
            // Give the agent its first revision, except in a restore, where applying the revision would start the operator too early.
            if (installation.Record.Restored is null)
                FirstRevisionSeeder.Assign(files.Revision, FirstNodeFiles.SlotPort, installation.Identity, paths);
            files.Write(installation.Paths);
            installation.Journal.Append(Name, FirstNodeFiles.Step, PhaseJournalState.Done);
        }

        if (!await HasOwnEtcdAsync(cancellationToken))
        {
            await new TemporaryEtcdRedirect(installation.Cri, installation.Record.NodeName, installation.Time).OpenAsync(
                StaticPod.ApiServer.PodName(files.Revision.ComponentRevisions[ComponentNames.ApiServer]),
                cancellationToken
            );
        }

        await new KubeletStarter(kubelet, installation.Cri, installation.Paths, installation.Wait()).EnsureAsync(
            progress,
            cancellationToken
        );
    }

    /// <summary>
    /// Whether the node's permanent etcd member serves. Until it does, the API server needs a redirect to the temporary etcd. A reboot
    /// clears that redirect, so every run checks again.
    /// </summary>
    private async Task<bool> HasOwnEtcdAsync(CancellationToken cancellationToken)
    {
        if (!installation.HasTemporaryEtcd)
            return true;
        if (!File.Exists(installation.Paths.MembershipFile))
            return false;
        using var own = EtcdConnection.Connect(new Uri(EtcdUrls.Client(installation.Record.NodeIp)), installation.Paths);
        return await EtcdConnection.FaultAsync(own.Member, cancellationToken) is null;
    }

    /// <summary>The KMS keys of a restored cluster, which its first API server needs to decrypt Secrets. Null without a KMS.</summary>
    private static ClusterKeysStatus? KmsKeys(SignerSet signers) =>
        signers.Encryption.KmsEndpoints.Count == 0 ? null : KeysStatusBuilder.Describe(signers, [RotationName.Encryption]);
}
