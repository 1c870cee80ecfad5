using Cpctl.Bootstrap.Sequence;
using Cpctl.StaticPods.Agent.Slots;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Bootstrap.Install.Phases;

/// <summary>Leads port 6443 to the first API server, unless a later one has it already, and waits until the API takes objects.</summary>
public sealed class ApiServerPhase(Installation installation, IApiServerSlots slots) : IPhase
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    public string Name => PhaseNames.ApiServer;

    public async Task RunAsync(IPhaseProgress progress, CancellationToken cancellationToken)
    {
        // Until the hand-over a redirect that is missing is ours to make: also after a reboot, which forgets redirects. Once the agent has
        // led the port elsewhere, it is the agent's.
        var podName = StaticPod.ApiServer.PodName(installation.Revision.ComponentRevisions[ComponentNames.ApiServer]);
        if (
            !installation.IsHandedOver
            && File.Exists(installation.Paths.Manifest(podName))
            && await slots.CurrentAsync(cancellationToken) is null
        )
        {
            await slots.RedirectAsync(FirstNodeFiles.SlotPort, cancellationToken);
        }

        installation.Api = LocalApi.Connect(installation.Paths, installation.Time);
        await installation
            .Wait(ComponentNames.ApiServer)
            .UntilAsync(
                "the API server to be ready",
                Limit,
                async token =>
                    await LocalApi.FaultForAdministratorAsync(installation.Api, token) is not { } fault ? null
                    : installation.IsHandedOver ? fault
                    : await installation.Pods.DescribeAsync(podName, token),
                progress.Say,
                "Correct the problem that its log shows, then run the same command again.",
                cancellationToken
            );
    }
}
