using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Microsoft.Extensions.Logging;

namespace Cpctl.Cluster.KubernetesService;

/// <summary>
/// Publishes the ready API servers as endpoints of the Service default/kubernetes. API servers create the Service, but their endpoint
/// reconcilers are disabled: they would publish their internal ports (6444 or 6445), and empty the list while two servers overlap. Runs in
/// the leading operator.
/// </summary>
/// <remarks>The caller runs the informers.</remarks>
/// <param name="client">Writes Endpoints and EndpointSlice.</param>
/// <param name="controlPlanes">The ControlPlane cache, which supplies the Kubernetes version.</param>
/// <param name="nodes">The ControlPlaneNode cache, which supplies the API servers' addresses.</param>
/// <param name="isReady">
/// Probes the API server at an address; see <see cref="ApiServerProbe.IsReadyAsync(string, CancellationToken)"/>.
/// </param>
public sealed partial class ServiceEndpointsController(
    IKubernetesClient client,
    Informer<ControlPlane> controlPlanes,
    Informer<ControlPlaneNode> nodes,
    Func<string, CancellationToken, Task<bool>> isReady,
    TimeProvider time,
    ILogger<ServiceEndpointsController> logger
) : IController
{
    private const string FieldManager = ComponentNames.Operator;
    private static readonly TimeSpan ProbeInterval = TimeSpan.FromSeconds(2);

    /// <summary>
    /// The delay before a failed probe is repeated. It is short, because a stopping API server accepts connections only for its shutdown
    /// delay (5 s by default), and both probes, the Endpoints write and kube-proxy's update must finish within that time.
    /// </summary>
    private static readonly TimeSpan ConfirmInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>The interval at which the Endpoints and EndpointSlice are rewritten, in case another client has changed them.</summary>
    private static readonly TimeSpan RewriteInterval = TimeSpan.FromMinutes(1);

    private readonly ReadyApiServerTracker _servers = new();

    public static ControllerAccessDeclaration Declaration { get; } =
        new(
            "service-endpoints",
            Reads: ["ControlPlane", "ControlPlaneNode"],
            Writes: [new(["Endpoints", "EndpointSlice"], "default/kubernetes", [], "the ready API servers")]
        );

    public string Name => Declaration.Name;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await controlPlanes.WaitForSyncAsync(cancellationToken);
        await nodes.WaitForSyncAsync(cancellationToken);
        IReadOnlyList<string> written = [];
        long? writtenAt = null;
        await new PeriodicLoop(Name, time).RunAsync(RoundAsync, cancellationToken);

        async Task<TimeSpan> RoundAsync(CancellationToken token)
        {
            await ObserveAsync(token);
            var due = writtenAt is not { } at || time.GetElapsedTime(at) >= RewriteInterval;
            if (_servers.Published.Count > 0 && (due || !_servers.Published.SequenceEqual(written)) && await PublishAsync(token))
            {
                written = _servers.Published;
                writtenAt = time.GetTimestamp();
            }

            return _servers.HasSuspect ? ConfirmInterval : ProbeInterval;
        }
    }

    internal async Task ObserveAsync(CancellationToken cancellationToken)
    {
        var addresses = nodes
            .List()
            .Where(node => node.Spec.Role == NodeRoles.ControlPlane && node.Spec.Ip.Length > 0)
            .Select(node => node.Spec.Ip)
            .Distinct(StringComparer.Ordinal)
            .ToArray();
        var answers = await Task.WhenAll(addresses.Select(async address => (address, await isReady(address, cancellationToken))));
        _servers.Observe(answers.ToDictionary(answer => answer.address, answer => answer.Item2, StringComparer.Ordinal));
    }

    internal async Task<bool> PublishAsync(CancellationToken cancellationToken)
    {
        if (controlPlanes.List() is not [var controlPlane, ..])
            return false;

        // Prefer the running Kubernetes version, which determines the served APIs; the spec may already name a newer one.
        var version = ReleaseVersion.Parse(controlPlane.Status?.Version ?? controlPlane.Spec.Version);
        try
        {
            foreach (var manifest in KubernetesEndpointsRenderer.For(_servers.Published, version))
                await client.ApplyAsync(manifest, FieldManager, cancellationToken);

            LogPublished(logger, string.Join(", ", _servers.Published));
            return true;
        }
        catch (Exception e) when (e is KubernetesApiException or KubernetesTransportException)
        {
            TrackedWorkAttempt.Fail(e);
            return false;
        }
    }

    [LoggerMessage(4130, LogLevel.Debug, "The service default/kubernetes leads to {Addresses}.")]
    private static partial void LogPublished(ILogger logger, string addresses);
}
