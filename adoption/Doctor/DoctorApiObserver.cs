using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Kubeadm;
using Cpctl.Bootstrap.Nodes;
using Cpctl.Cluster.UpgradeChecks;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Access;
using Cpctl.KubeClient.Http;
using Cpctl.StaticPods.Rollouts;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cpctl.Adoption.Doctor;

/// <summary>Reads from the API with the node's admin.conf, through the cluster's endpoint or else the local API server.</summary>
internal sealed class DoctorApiObserver(DoctorLocalNode node, ObservationDeadline deadline, TimeProvider time, StaleStatusCheck staleness)
    : IDisposable
{
    /// <summary>The timeout for the cluster's endpoint. It is short, to leave time for falling back to this node's API server.</summary>
    private static readonly TimeSpan EndpointLimit = TimeSpan.FromSeconds(2);

    private KubernetesClient? _api;
    private string? _endpointProblem;

    /// <summary>The connected API client. Valid only after ObserveAsync has read the Nodes.</summary>
    public KubernetesClient Client => _api!;

    public async Task<ApiObservations> ObserveAsync()
    {
        var version = await deadline.ObserveAsync("the API", ConnectAsync);
        var nodes = ReadAsync("Nodes", (api, token) => api.ListAllAsync(ResourceTypes.Nodes, null, null, token));
        var pods = ReadAsync("mirror pods", PodsAsync);
        var removed = ReadAsync("the use of APIs", (api, token) =>
            new RemovedApiUsageFinder(api).ReadUsedAsync(version.Value!.Minor, token)
        );
        var requests = ReadAsync("certificate requests", (api, token) =>
            api.GetObjectAsync("/apis/certificates.k8s.io/v1/certificatesigningrequests", token)
        );
        var apis = ReadAsync("APIServices", (api, token) => api.GetObjectAsync("/apis/apiregistration.k8s.io/v1/apiservices", token));
        var own = node.Kubeadm is null ? await ReadAsync("the ControlPlane", OwnAsync) : null;
        return new ApiObservations
        {
            Version = version,
            EndpointProblem = _endpointProblem,
            Nodes = await nodes,
            Pods = await pods,
            RemovedApis = await removed,
            CertificateRequests = await requests,
            ApiServices = await apis,
            Own = own,
        };

        async Task<ObservationResult<T>> ReadAsync<T>(string source, Func<IKubernetesClient, CancellationToken, Task<T>> read)
            where T : class =>
            version.Value is null ? new(null, "the API can't be used") : await deadline.ObserveAsync(source, token => read(_api!, token));
    }

    public void Dispose() => _api?.Dispose();

    private async Task<ReleaseVersion> ConnectAsync(CancellationToken cancellationToken)
    {
        var access = ClusterConnectionConfig.FromKubeconfig(node.Paths.AdminKubeconfig);
        if ((node.Kubeadm is null ? LocalApi.Url : node.Kubeadm.ApiUrl) is not { } local || access.Endpoints.Contains(local))
            return await VersionAsync(access, cancellationToken);

        using var limit = new TimeoutToken(EndpointLimit, time, cancellationToken);
        try
        {
            return await VersionAsync(access, limit.Token);
        }
        catch (Exception e)
            when (e is KubernetesTransportException or KubernetesApiException or OperationCanceledException
                && !cancellationToken.IsCancellationRequested
            )
        {
            _endpointProblem = $"{access}: {(limit.TimedOut ? "no answer in time" : e.Message)}";
            return await VersionAsync(access.WithEndpoints([local]), cancellationToken);
        }
    }

    private async Task<ReleaseVersion> VersionAsync(ClusterConnectionConfig access, CancellationToken cancellationToken)
    {
        _api?.Dispose();
        _api = new KubernetesClient(access, time, NullLogger.Instance);
        return ReleaseVersion.Parse((await _api.GetObjectAsync("/version", cancellationToken))["gitVersion"]?.ToString() ?? "");
    }

    private static async Task<IReadOnlyList<ComponentPod>> PodsAsync(IKubernetesClient api, CancellationToken cancellationToken)
    {
        var list = await api.GetObjectAsync("/api/v1/namespaces/kube-system/pods?labelSelector=tier%3Dcontrol-plane", cancellationToken);
        return
        [
            .. (list["items"]?.AsArray() ?? [])
                .Where(pod => pod?["metadata"]?["annotations"]?["kubernetes.io/config.mirror"] is not null)
                .Select(ComponentPod.Of)
                .OfType<ComponentPod>()
                .Where(pod => pod.Component is not null),
        ];
    }

    private async Task<CpctlApiObjects> OwnAsync(IKubernetesClient api, CancellationToken cancellationToken)
    {
        var controlPlane = await new RolloutObjectReader(api).ControlPlaneAsync(cancellationToken);
        return await staleness(api, controlPlane, cancellationToken) is { } stale
            ? throw new InvalidDataException($"{stale}; `cpctl status` finds out whether an operator works")
            : new(controlPlane, await api.ListAllAsync(ResourceTypes.ControlPlaneNodes, null, null, cancellationToken));
    }
}
