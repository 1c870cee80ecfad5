using System.Collections.Concurrent;
using Cpctl.Api.Contract.Checks;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;

namespace Cpctl.Updates.Verification;

/// <summary>Checks that test pods can reach each other, Services and DNS.</summary>
/// <param name="service">The creation of the Service that selects the test pods.</param>
/// <param name="timeout">How long a new pod or Service may take to answer. On busy nodes, kube-proxy needs over ten seconds.</param>
internal sealed class ServiceChecks(
    IKubernetesClient api,
    TestPodNetworkProber probes,
    Task<VerificationObject> service,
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

    private readonly ConcurrentDictionary<NodeTestPod, Task<ILookup<ProbeTarget, ProbeResult>>> _probed = [];
    private Task<ProbeTarget?>? _service;
    private Task<ProbeTarget?>? _name;

    /// <summary>Tests exec by running a probe in every pod against that pod's own address.</summary>
    public Task<CheckFindings> ExecAsync(CancellationToken cancellationToken) => CheckPeersAsync(pod => [pod], cancellationToken);

    public async Task<CheckFindings> PodNetworkAsync(CancellationToken cancellationToken) =>
        pods.Count == 1 ? CheckFindings.Skipped("only one node runs a test pod") : await CheckPeersAsync(pods.PeersOf, cancellationToken);

    /// <summary>Checks that the test pod on every node reaches the new Service. Skipped if the cluster has no Service network.</summary>
    public async Task<CheckFindings> ServicesAsync(CancellationToken cancellationToken) =>
        await ServiceAsync(cancellationToken) is { } target
            ? await CheckAsync(target, NetworkProbeFindings.OfService, cancellationToken)
            : CheckFindings.Skipped(
                "no Service network: the API's own Service answers on no node, and neither kube-proxy nor DNS is installed"
            );

    public async Task<CheckFindings> DnsAsync(CancellationToken cancellationToken)
    {
        if (await NameAsync(cancellationToken) is not { } target)
            return CheckFindings.Skipped($"no cluster DNS: there is no Service {SystemNamespace}/{DnsService}");

        var expected = await ApiAddressAsync(cancellationToken);
        return await CheckAsync(target, (node, result) => NetworkProbeFindings.OfName(node, expected, result), cancellationToken);
    }

    /// <summary>The new Service's address; null without a Service network.</summary>
    private Task<ProbeTarget?> ServiceAsync(CancellationToken cancellationToken)
    {
        return _service ??= FindAsync();

        async Task<ProbeTarget?> FindAsync() =>
            pods.Count > 0 && !await HasServiceNetworkAsync(cancellationToken)
                ? null
                : ProbeTarget.Of(ProbeKind.Answer, AddressOf(await service), TestManifests.ServicePort);
    }

    /// <summary>The name to resolve; null without cluster DNS.</summary>
    private Task<ProbeTarget?> NameAsync(CancellationToken cancellationToken)
    {
        return _name ??= FindAsync();

        async Task<ProbeTarget?> FindAsync() =>
            await api.TryGetAsync(TestResourceTypes.Services, SystemNamespace, DnsService, cancellationToken) is null
                ? null
                : new(ProbeKind.Resolve, ApiName);
    }

    /// <summary>
    /// Whether Services are expected to work. They are if kube-proxy or DNS is installed, or if the "kubernetes" Service answers, which
    /// means that something else does kube-proxy's job.
    /// </summary>
    private async Task<bool> HasServiceNetworkAsync(CancellationToken cancellationToken)
    {
        if (
            await NameAsync(cancellationToken) is not null
            || (await api.ListAllAsync(ResourceTypes.Pods, SystemNamespace, "k8s-app=kube-proxy", cancellationToken)).Count > 0
        )
        {
            return true;
        }

        var target = ProbeTarget.Of(ProbeKind.Connect, await ApiAddressAsync(cancellationToken), HttpsPort);
        var silent = await pods.CheckAsync(async pod =>
            (await probes.TryAsync(pod, ExistingLimit, [target], cancellationToken))
                .Select(result => NetworkProbeFindings.OfService(pod.Node, result))
                .OfType<Finding>()
        );
        return silent.Problems.Count < pods.Count;
    }

    private Task<CheckFindings> CheckPeersAsync(Func<NodeTestPod, IEnumerable<NodeTestPod>> peers, CancellationToken cancellationToken) =>
        pods.CheckAsync(async pod =>
        {
            var results = await ProbeAsync(pod, cancellationToken);
            return peers(pod)
                .Select(peer => NetworkProbeFindings.OfPeer(pod.Node, peer, results[AddressOf(peer)].First()))
                .OfType<Finding>();
        });

    private Task<CheckFindings> CheckAsync(ProbeTarget target, Func<string, ProbeResult, Finding?> judge, CancellationToken token) =>
        pods.CheckAsync(async pod => (await ProbeAsync(pod, token))[target].Select(result => judge(pod.Node, result)).OfType<Finding>());

    /// <summary>Lets a pod probe the targets of all checks at once, because an exec is costly for the node.</summary>
    private Task<ILookup<ProbeTarget, ProbeResult>> ProbeAsync(NodeTestPod from, CancellationToken token) =>
        _probed.GetOrAdd(from, async pod =>
        {
            // A target that can't be prepared fails only its own check.
            Task<ProbeTarget?>[] shared = [ServiceAsync(token), NameAsync(token)];
            await ((Task)Task.WhenAll(shared)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            var prepared = await Task.WhenAll(shared.Where(target => target.IsCompletedSuccessfully));
            ProbeTarget[] targets = [AddressOf(pod), .. pods.PeersOf(pod).Select(AddressOf), .. prepared.OfType<ProbeTarget>()];
            return targets.Zip(await probes.TryAsync(pod, timeout, targets, token)).ToLookup(pair => pair.First, pair => pair.Second);
        });

    private async Task<string> ApiAddressAsync(CancellationToken cancellationToken) =>
        AddressOf(await api.GetAsync(TestResourceTypes.Services, "default", ApiService, cancellationToken));

    private static ProbeTarget AddressOf(NodeTestPod pod) => ProbeTarget.Of(ProbeKind.Answer, pod.Ip, TestPodProgram.Port);

    private static string AddressOf(VerificationObject service) =>
        (string?)service.Spec?["clusterIP"]
        ?? throw new KubernetesTransportException($"the Service {service.Metadata.Name} has no address", null);
}
