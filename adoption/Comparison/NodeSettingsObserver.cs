using System.Globalization;
using System.Net;
using System.Text.Json.Nodes;
using Cpctl.Agent.Certificates;
using Cpctl.Agent.Slots;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Bootstrap.Kubeadm;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Access;
using Cpctl.KubeClient.Http;
using Cpctl.KubeClient.Resilience;
using Cpctl.NodeLocal.Host;
using Cpctl.Pki.Leaves;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cpctl.Adoption.Comparison;

/// <summary>Observes the components that run on this node: their processes, their sockets, their certificates and /configz.</summary>
/// <param name="api">An administrator's client; null on a worker, which asks for /configz with its kubelet's credentials.</param>
internal sealed class NodeSettingsObserver(NodeServices services, string name, string ip, KubernetesClient? api)
{
    /// <summary>The first port that Linux gives to a listener that asks for any port, as a kubelet's streaming server does.</summary>
    private const int FirstEphemeralPort = 32768;

    private static readonly TimeSpan RequestLimit = TimeSpan.FromSeconds(10);

    private readonly Polling _polling = new(services.Time, TimeSpan.FromSeconds(1));

    /// <summary>The kubelet's /configz, if the command has just read it; null to ask the kubelet.</summary>
    public JsonObject? Configz { get; init; }

    /// <summary>Observes the node before a change. A kubelet that does not serve /configz is described by its files and flags.</summary>
    /// <exception cref="InvalidDataException">A component does not run.</exception>
    public async Task<NodeBehavior> BeforeAsync(CancellationToken cancellationToken)
    {
        NodeBehavior? node = null;
        var missing = await _polling.TryUntilAsync(
            TimeSpan.FromSeconds(20),
            async token =>
            {
                (node, var problem) = await TryObserveAsync(readsConfigz: true, token);
                return problem;
            },
            report: null,
            cancellationToken
        );
        return node ?? throw new InvalidDataException($"{missing}, so {name} can't be compared afterwards: follow `cpctl doctor`");
    }

    /// <summary>Compares the node after a change. It waits a minute at most for old processes to end and new ones to listen.</summary>
    /// <returns>Every difference that was not predicted, with its values; null if there is none.</returns>
    public Task<string?> CompareAsync(NodeBehavior before, NodeBehavior predicted, CancellationToken cancellationToken) =>
        _polling.TryUntilAsync(
            TimeSpan.FromMinutes(1),
            async token =>
            {
                var (after, problem) = await TryObserveAsync(before.HasConfigz, token);
                if (after is null || problem is not null)
                    return $"the node can't be compared with its earlier state: {problem}";

                var unexpected = NodeComparison.Unexpected(before, predicted, after);
                return unexpected.Count == 0
                    ? null
                    : $"the node differs in ways that the plan did not show:\n{string.Join('\n', unexpected)}";
            },
            report: null,
            cancellationToken
        );

    /// <summary>Whether a socket has a component's standard port, which tells the component from a same-named process in a pod.</summary>
    private static bool IsUsual(IPEndPoint socket) =>
        socket.Port
            is ComponentPorts.EtcdClients
                or ComponentPorts.ApiServer
                or ApiServerPortSwitch.First
                or ApiServerPortSwitch.Second
                or ComponentPorts.ControllerManager
                or ComponentPorts.Scheduler
                or ComponentPorts.Kubelet;

    /// <summary>Replaces port 6445 with 6444. The API server alternates between the two, and predictions assume 6444.</summary>
    private static string InFirstSlot(string word) =>
        word.Replace($"--secure-port={ApiServerPortSwitch.Second}", $"--secure-port={ApiServerPortSwitch.First}", StringComparison.Ordinal)
            .Replace($"-{ApiServerPortSwitch.Second}.log", $"-{ApiServerPortSwitch.First}.log", StringComparison.Ordinal);

    /// <returns>The node's behavior (null if a component does not run), and a description of what could not be observed.</returns>
    private async Task<(NodeBehavior? Node, string? Problem)> TryObserveAsync(bool readsConfigz, CancellationToken cancellationToken)
    {
        if (RunningKubelet.TryRead(services.Paths, services.Host) is not { } kubelet)
            return (null, "the kubelet does not run");

        var (configz, problem) = readsConfigz && Configz is null ? await ConfigzAsync(kubelet, cancellationToken) : (Configz, null);
        var node = NodeBehavior.Of(kubelet, configz);
        foreach (var component in ComponentPod.Components.Where(_ => api is not null).Prepend(ComponentNames.Kubelet))
        {
            var (process, sockets) = services
                .Host.FindProcesses(component)
                .Select(one => (Process: (RunningProcess?)one, Sockets: ListeningPortScanner.Of("/proc", one.Id)))
                .Where(one => one.Sockets.Count > 0)
                .OrderByDescending(one => one.Sockets.Any(IsUsual))
                .FirstOrDefault();
            if (process is null)
                return (null, $"no process of {component} listens");

            // etcd as a service may have its flags in its environment or in a file.
            var service = component == ComponentNames.Etcd ? KubeadmNode.Read(services.Paths, services.Host).EtcdService : null;
            if (service is not null && service.Unit == process.Unit)
                node.AddFlags(component, service.Pod.Flags);
            else if (component != ComponentNames.Kubelet)
                node.AddFlags(component, ComponentPod.FlagsOf([.. process.Arguments.Select(InFirstSlot)]));
            foreach (var socket in sockets.Where(socket => socket.Port < FirstEphemeralPort || !IPAddress.IsLoopback(socket.Address)))
            {
                var port = socket.Port == ApiServerPortSwitch.Second ? ApiServerPortSwitch.First : socket.Port;
                node.AddListener(component, socket.Address.ToString(), port.ToString(CultureInfo.InvariantCulture));
            }
        }

        foreach (var (_, component, kind, port) in NodePrediction.Certificates.Where(_ => api is not null))
        {
            if (await ServedCertificateReader.ReadAsync(ip, port, services.Time, cancellationToken) is not { } certificate)
                return (null, $"{component} serves no certificate on port {port} of {ip}");
            node.AddNames(component, kind, SubjectAltNameNormalizer.Of(certificate));
        }

        return (node, problem);
    }

    private async Task<(JsonObject? Configz, string? Problem)> ConfigzAsync(RunningKubelet kubelet, CancellationToken cancellationToken)
    {
        using var limit = new TimeoutToken(RequestLimit, services.Time, cancellationToken);
        try
        {
            var file = kubelet.Flags["kubeconfig"].Select(services.Paths.At).LastOrDefault(services.Paths.KubeletKubeconfig);
            var access = api is null ? ClusterConnectionConfig.FromKubeconfig(file) with { Proxy = null } : null;
            using var own = access is null ? null : new KubernetesClient(access, services.Time, NullLogger.Instance);
            var answer = await (api ?? own!).GetObjectAsync($"/api/v1/nodes/{name}/proxy/configz", limit.Token);
            return answer["kubeletconfig"] is JsonObject configz ? (configz, null) : (null, "the kubelet's /configz is empty");
        }
        catch (Exception e)
            when (e is KubernetesApiException or KubernetesTransportException or CpctlException or OperationCanceledException
                && !cancellationToken.IsCancellationRequested
            )
        {
            return (null, $"the kubelet's /configz can't be read: {e.Message}");
        }
    }
}
