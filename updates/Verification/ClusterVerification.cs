using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Updates.Verification;

/// <summary>A self-test of the whole cluster. It does what users do, in a temporary namespace that it deletes afterwards.</summary>
/// <param name="api">With the permissions of <see cref="Role"/>.</param>
/// <param name="exec">Runs programs in pods.</param>
/// <param name="limit">How long each check may wait for the cluster.</param>
public sealed class ClusterVerification(IKubernetesClient api, PodExec exec, TimeProvider time, TimeSpan limit)
{
    /// <summary>The name of the first check, which is that the API server answers.</summary>
    internal const string ApiCheck = "api";

    private readonly CheckRunner _runner = new(time, limit);

    public static TimeSpan DefaultLimit { get; } = TimeSpan.FromSeconds(30);

    /// <summary>The ClusterRole with the permissions that a verification needs, and no others.</summary>
    public static JsonObject Role => RequiredRbacRule.Role();

    /// <summary>
    /// Runs every check and gives the results in a fixed order, each as soon as it is known. The namespace is also deleted when the caller
    /// stops.
    /// </summary>
    /// <exception cref="KubernetesTransportException">The API does not answer the first requests.</exception>
    /// <exception cref="KubernetesApiException">The API server refuses the first requests.</exception>
    /// <exception cref="CpctlException">
    /// Permissions are missing (exit code 3), or there is no image for test pods (1). Nothing was created.
    /// </exception>
    public async IAsyncEnumerable<CheckResult> RunAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var started = time.GetTimestamp();
        var version = (string?)(await api.GetObjectAsync("/version", cancellationToken))["gitVersion"];
        yield return new CheckResult(ApiCheck, CheckOutcome.Passed, time.GetElapsedTime(started), $"Kubernetes {version}", []);

        var images = await PrepareAsync(cancellationToken);
        var nodes = await api.ListAllAsync(ResourceTypes.Nodes, null, null, cancellationToken);
        var space = await TestNamespace.CreateAsync(api, time, cancellationToken);
        using var run = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        CheckResult cleaned;
        try
        {
            await foreach (var result in CheckAsync(space.Name, nodes, images, run.Token))
                yield return result;
        }
        finally
        {
            await run.CancelAsync();
            cleaned = await _runner.CheckAsync("clean-up", space.DeleteAsync);
        }

        yield return cleaned;
    }

    /// <summary>Checks permissions, image, and that the cluster accepts the namespace. The API client must be in dry-run mode.</summary>
    /// <returns>An image that test pods would use.</returns>
    public async Task<string> DryRunAsync(CancellationToken cancellationToken)
    {
        var images = await PrepareAsync(cancellationToken);
        await TestNamespace.CreateAsync(api, time, cancellationToken);
        return images.Any;
    }

    private async Task<AgentImages> PrepareAsync(CancellationToken cancellationToken)
    {
        await RequiredRbacRule.RequireAllAsync(api, cancellationToken);
        return new AgentImages(
            await api.ListAllAsync(ResourceTypes.Pods, StaticPod.Agent.Namespace, $"component={ComponentNames.Agent}", cancellationToken)
        );
    }

    private async IAsyncEnumerable<CheckResult> CheckAsync(
        string ns,
        IReadOnlyList<KubeNode> nodes,
        AgentImages images,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        var manifests = new TestManifests(ns);

        // Use a dedicated service account. "default" exists only once the controller manager has created it, and a broken controller
        // manager should fail only one check.
        await api.CreateAsync(TestResourceTypes.ServiceAccounts, manifests.ServiceAccount, cancellationToken);

        // Create the Service before its pods: kube-proxy writes the rules of a Service and of its endpoints at least a second apart.
        var service = api.CreateAsync(TestResourceTypes.Services, manifests.Service, cancellationToken);
        var controlPlane = new ControlPlaneChecks(api, _runner, manifests, ns, images);
        var each = new NodeChecks(api, _runner, manifests, ns, images);
        Task<CheckResult>[] first =
        [
            _runner.CheckAsync("secrets", () => controlPlane.SecretsAsync(cancellationToken)),
            _runner.CheckAsync("watch", () => controlPlane.WatchAsync(cancellationToken)),
            _runner.CheckAsync("controllers", () => controlPlane.ControllersAsync(cancellationToken)),
            _runner.CheckAsync("scheduler", () => controlPlane.SchedulerAsync(cancellationToken)),
            _runner.CheckAsync("nodes", () => each.StartAsync(nodes, cancellationToken)),
        ];
        foreach (var check in first)
            yield return await check;

        var services = new ServiceChecks(api, new TestPodNetworkProber(exec, ns, time), service, each.Running, limit);
        Task<CheckResult>[] inPods =
        [
            _runner.CheckAsync("logs", () => each.LogsAsync(cancellationToken)),
            _runner.CheckAsync("exec", () => services.ExecAsync(cancellationToken)),
            _runner.CheckAsync("pod-network", () => services.PodNetworkAsync(cancellationToken)),
            _runner.CheckAsync("services", () => services.ServicesAsync(cancellationToken)),
            _runner.CheckAsync("dns", () => services.DnsAsync(cancellationToken)),
        ];
        foreach (var check in inPods)
            yield return await check;
    }
}
