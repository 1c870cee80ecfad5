using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.Cli.Upgrade;

/// <summary><c>cpctl upgrade approve</c>: unblocks an upgrade that is waiting for a successful rehearsal (a run on copied data).</summary>
internal static class UpgradeApproveHandler
{
    public static async Task<int> RunAsync(IKubernetesClient api, TextWriter output, bool dryRun, CancellationToken cancellationToken)
    {
        var controlPlane = await new RolloutObjectReader(api).ControlPlaneAsync(cancellationToken);
        if (RehearsalHold.HeldVersion(controlPlane) is not { } version)
        {
            await output.WriteLineAsync("nothing to approve: no upgrade waits for a rehearsal", CancellationToken.None);
            return (int)ExitCode.Done;
        }

        var approval = RehearsalHold.Approval(RehearsalHold.Candidate(controlPlane, version));
        var patch = MetadataPatch.Annotation(RehearsalHold.ApprovalAnnotation, approval);
        if (!dryRun)
            await api.MergePatchAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, patch, cancellationToken);
        await output.WriteLineAsync(
            dryRun
                ? $"would approve the upgrade to {version}"
                : $"approved the upgrade to {version}; follow it with `cpctl status --watch`",
            CancellationToken.None
        );
        return (int)ExitCode.Done;
    }
}
