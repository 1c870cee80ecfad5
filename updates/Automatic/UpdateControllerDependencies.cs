using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.UpgradeChecks;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Http;
using Cpctl.StaticPods.Upgrades;
using Cpctl.Updates.Releases;
using Cpctl.Updates.Verification;

namespace Cpctl.Updates.Automatic;

/// <summary>The inputs of updates that do not come from the operator's caches.</summary>
/// <param name="ReadIndex">As in <see cref="ReleaseIndexPoller"/>.</param>
/// <param name="Plan">Computes `cpctl upgrade plan` for a target.</param>
/// <param name="Verify">Runs the checks of `cpctl verify`.</param>
public sealed record UpdateControllerDependencies(
    Func<UpdatesSpec, CancellationToken, Task<SignedReleaseIndex>> ReadIndex,
    Func<UpdateTarget, CancellationToken, Task<UpgradePlan>> Plan,
    Func<CancellationToken, Task<IReadOnlyList<CheckResult>>> Verify
)
{
    /// <summary>
    /// Creates the functions that fetch the release index, plan an upgrade and verify the cluster. Planning and verifying use an
    /// administrator client, because the operator's own role may neither list every kind of object nor run pods.
    /// </summary>
    /// <param name="administrate">Runs work with a short-lived administrator client.</param>
    public static UpdateControllerDependencies Of(
        Func<UpdatesSpec, CancellationToken, Task<SignedReleaseIndex>> readIndex,
        Func<Func<KubernetesClient, Task>, Task> administrate,
        TimeProvider time
    )
    {
        return new(
            readIndex,
            (target, cancellationToken) => WithAsync(api => PlanAsync(api, target, cancellationToken)),
            cancellationToken =>
                WithAsync<IReadOnlyList<CheckResult>>(async api =>
                    await new ClusterVerification(api, api.ExecAsync, time, ClusterVerification.DefaultLimit)
                        .RunAsync(cancellationToken)
                        .ToListAsync(cancellationToken)
                )
        );

        async Task<T> WithAsync<T>(Func<KubernetesClient, Task<T>> work)
        {
            T result = default!;
            await administrate(async api => result = await work(api));
            return result;
        }
    }

    public static async Task<UpgradePlan> PlanAsync(IKubernetesClient api, UpdateTarget target, CancellationToken cancellationToken) =>
        UpgradePlan.Of(await new UpgradeInputsReader(api).ReadAsync(spec => spec, target, cancellationToken));
}
