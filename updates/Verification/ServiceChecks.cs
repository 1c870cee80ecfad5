using System.Collections.Concurrent;
using Cpctl.Api.Contract.Checks;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;

namespace Cpctl.Updates.Verification;

/// <summary>Checks that test pods can reach each other, Services and DNS.</summary>
/// <param name="timeout">How long a new pod or Service may take to answer. On busy nodes, kube-proxy needs over ten seconds.</param>
internal sealed class ServiceChecks(
    IKubernetesClient api,
    TestPodNetworkProber probes,
    TestManifests manifests,
    NodeTestPods pods,
    TimeSpan timeout
)
{
    public const string ApiService = "kubernetes";
    public const string DnsService = "kube-dns";

    /// <summary>The name that the DNS check resolves. The cluster domain is omitted, because the pods' search list supplies it.</summary>
    private const string ApiName = "kubernetes.default.svc";

    private const string SystemNamespace = "kube-system";
    private const int HttpsPort = 443;

    /// <summary>The time limit for probing a pod or Service that already exists, and so should answer at once.</summary>
    private static readonly TimeSpan ExistingLimit = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<NodeTestPod, Task<Finding?[]>> _probed = [];

    /// <summary>Tests exec by running a probe in every pod against that pod's own address.</summary>
    public Task<CheckFindings> ExecAsync(CancellationToken cancellationToken) =>
        pods.CheckAsync(async pod => (await ProbePodsAsync(pod, cancellationToken))[..1].OfType<Finding>());

    public async Task<CheckFindings> PodNetworkAsync(CancellationToken cancellationToken) =>
        pods.Count == 1
            ? CheckFindings.Skipped("only one node runs a test pod")
            : await pods.CheckAsync(async pod => (await ProbePodsAsync(pod, cancellationToken))[1..].OfType<Finding>());

    /// <summary>
    /// Creates a Service and checks that the test pod on every node reaches it. Skipped if the cluster has no Service network.
    /// </summary>
    public async Task<CheckFindings> ServicesAsync(CancellationToken cancellationToken)
    {
        if (pods.Count > 0 && !await HasServiceNetworkAsync(cancellationToken))
        {
            return CheckFindings.Skipped(
                "no Service network: the API's own Service answers on no node, and neither kube-proxy nor DNS is installed"
            );
        }

        var service = await api.CreateAsync(TestResourceTypes.Services, manifests.Service, cancellationToken);
        var target = ProbeTarget.Of(ProbeKind.Answer, AddressOf(service), TestManifests.ServicePort);
        return await TryAsync(_ => target, timeout, (pod, result) => NetworkProbeFindings.OfService(pod.Node, result), cancellationToken);
    }

    public async Task<CheckFindings> DnsAsync(CancellationToken cancellationToken)
    {
        if (await api.TryGetAsync(TestResourceTypes.Services, SystemNamespace, DnsService, cancellationToken) is null)
            return CheckFindings.Skipped($"no cluster DNS: there is no Service {SystemNamespace}/{DnsService}");

        var expected = await ApiAddressAsync(cancellationToken);
        var target = new ProbeTarget(ProbeKind.Resolve, ApiName);
        return await TryAsync(
            _ => target,
            timeout,
            (pod, result) => NetworkProbeFindings.OfName(pod.Node, expected, result),
            cancellationToken
        );
    }

    /// <summary>
    /// Whether Services are expected to work. They are if kube-proxy or DNS is installed, or if the "kubernetes" Service answers, which
    /// means that something else does kube-proxy's job.
    /// </summary>
    private async Task<bool> HasServiceNetworkAsync(CancellationToken cancellationToken)
    {
        if (
            await api.TryGetAsync(TestResourceTypes.Services, SystemNamespace, DnsService, cancellationToken) is not null
            || (await api.ListAllAsync(ResourceTypes.Pods, SystemNamespace, "k8s-app=kube-proxy", cancellationToken)).Count > 0
        )
        {
            return true;
        }

        var target = ProbeTarget.Of(ProbeKind.Connect, await ApiAddressAsync(cancellationToken), HttpsPort);
        var silent = await TryAsync(
            _ => target,
            ExistingLimit,
            (pod, result) => NetworkProbeFindings.OfService(pod.Node, result),
            cancellationToken
        );
        return silent.Problems.Count < pods.Count;
    }

    /// <summary>Lets a pod probe itself and then its peers. Two checks share the result, because an exec is costly for the node.</summary>
    private Task<Finding?[]> ProbePodsAsync(NodeTestPod from, CancellationToken cancellationToken) => _probed.GetOrAdd(from, async pod =>
        {
            NodeTestPod[] targets = [pod, .. pods.PeersOf(pod)];
            var results = await probes.TryAsync(pod, timeout, [.. targets.Select(AddressOf)], cancellationToken);
            return [.. targets.Zip(results, (peer, result) => NetworkProbeFindings.OfPeer(pod.Node, peer, result))];
        });

    /// <summary>Runs one network probe in every test pod, and judges the results.</summary>
    private Task<CheckFindings> TryAsync(
        Func<NodeTestPod, ProbeTarget> target,
        TimeSpan limit,
        Func<NodeTestPod, ProbeResult, Finding?> judge,
        CancellationToken cancellationToken
    ) =>
        pods.CheckAsync(async pod =>
            (await probes.TryAsync(pod, limit, [target(pod)], cancellationToken)).Select(result => judge(pod, result)).OfType<Finding>()
        );

    private async Task<string> ApiAddressAsync(CancellationToken cancellationToken) =>
        AddressOf(await api.GetAsync(TestResourceTypes.Services, "default", ApiService, cancellationToken));

    private static ProbeTarget AddressOf(NodeTestPod pod) => ProbeTarget.Of(ProbeKind.Answer, pod.Ip, TestPodProgram.Port);

    private static string AddressOf(VerificationObject service) =>
        (string?)service.Spec?["clusterIP"]
        ?? throw new KubernetesTransportException($"the Service {service.Metadata.Name} has no address", null);
}
