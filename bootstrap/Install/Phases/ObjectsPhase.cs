using Cpctl.Bootstrap.Install.Endpoint;
using Cpctl.KubeClient.Resilience;
using Cpctl.NodeLocal.Phases;

namespace Cpctl.Bootstrap.Install.Phases;

/// <summary>Creates cpctl's objects in the API. The ControlPlaneNode comes last, because it makes the agent start its work.</summary>
public sealed class ObjectsPhase(InstallContext installation, SharedEndpointGuard guard) : IPhase
{
    private string? _token;

    public string Name => PhaseNames.Objects;

    /// <summary>The join token for the next control-plane node. It is the only secret that bootstrap prints.</summary>
    public string Token => _token ?? throw new InvalidOperationException("the objects phase has not run yet");

    public async Task RunAsync(IPhaseProgress progress, CancellationToken cancellationToken)
    {
        await guard.RefuseRivalAsync(progress.Report, cancellationToken);
        var objects = new InitialClusterObjects(installation, new ApiStartupRetry(installation.Time));
        progress.Report("custom resource definitions, namespaces and roles");
        await Task.WhenAll(objects.EnsureDefinitionsAsync(cancellationToken), objects.EnsureFoundationAsync(cancellationToken));
        await objects.EnsureFileObjectsAsync(cancellationToken);
        progress.Report($"signers, revision {installation.Revision.Number} and the control plane");
        await Task.WhenAll(
            objects.RecordDefinitionsAsync(cancellationToken),
            objects.EnsureRegistryCredentialsAsync(cancellationToken),
            objects.EnsureSignersAsync(cancellationToken),
            objects.EnsureRevisionAsync(cancellationToken),
            objects.EnsureManifestsAsync(cancellationToken),
            objects.EnsureControlPlaneAsync(cancellationToken),
            objects.EnsureClusterInfoAsync(cancellationToken)
        );
        progress.Report("this node");
        await objects.EnsureNodeAsync(cancellationToken);
        _token ??= await objects.CreateTokenAsync(cancellationToken);
    }
}
