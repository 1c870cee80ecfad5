using System.Runtime.CompilerServices;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Simulation.Etcd;
using Cpctl.Simulation.Kernel;
using Cpctl.Simulation.Kubernetes;
using Cpctl.Simulation.Networking;

namespace Cpctl.Simulation.Hosts;

/// <summary>
/// A modelled program's way to the API. While its kubeconfig leads to a server that accepts it, it uses the stored objects directly. Like
/// client-go, it reads the CAs once, and its own certificate for each connection.
/// </summary>
internal sealed class ApiLink
{
    private static readonly ConditionalWeakTable<KeyStore, ClusterView> Views = [];
    private static readonly TimeSpan VerifyAgainAfter = TimeSpan.FromSeconds(20);

    private readonly SimulatedProcess _process;
    private readonly Uri _server;
    private readonly string _authorities;
    private readonly string _certificateFile;
    private (ApiServer? Server, TimeSpan Until) _accepted;

    public ApiLink(SimulatedProcess process, Container container, string kubeconfigFlag)
    {
        var config = Yaml.Read(File.ReadAllText(container.PathOf(kubeconfigFlag)!))!;
        var cluster = config["clusters"]![0]!["cluster"]!;
        (_process, _server) = (process, new Uri($"{cluster["server"]}"));
        _authorities = File.ReadAllText(container.Resolve($"{cluster["certificate-authority"]}"));
        _certificateFile = container.Resolve($"{config["users"]![0]!["user"]!["client-certificate"]}");
    }

    public X509Certificate2Collection Certificates => Trust.Read(_certificateFile);

    /// <returns>Null while the program can't write to the API.</returns>
    public async Task<ClusterView?> ConnectAsync()
    {
        if (SimulatedNetwork.Find(_process.Machine, _server.IdnHost, _server.Port)?.Server is not ApiServer { IsReady: true } server)
            return null;

        var clock = _process.World.Clock;
        if (_accepted.Server != server || clock.Elapsed > _accepted.Until)
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(_server, "/version"));
            using var answer = await server.HandleAsync(new(request, [], new Caller(_process, Certificates)), _process.Gone);
            if (!answer.IsSuccessStatusCode || !Trust.Verifies(server.Certificates ?? [], _authorities, _process.Machine.Now))
                return null;

            _accepted = (server, clock.Elapsed + VerifyAgainAfter);
        }

        return server.Connect()?.Cluster is { IsFull: false } cluster ? Views.GetValue(cluster.Store, store => new(store, clock)) : null;
    }
}

/// <summary>A cluster's objects, with an index of its pods that all modelled programs share.</summary>
internal sealed class ClusterView
{
    private ILookup<string, JsonObject>? _pods;

    public ClusterView(KeyStore store, TimeProvider time)
    {
        Objects = new ApiObjects(store, time);
        store.Changed += change => _pods = change.Key.StartsWith("/registry/pods/", StringComparison.Ordinal) ? null : _pods;
    }

    public ApiObjects Objects { get; }

    /// <summary>The pods by their node, which is empty for a pending one. It is the same instance until a pod changes.</summary>
    public ILookup<string, JsonObject> Pods => _pods ??= Objects.List("pods").ToLookup(pod => pod.NodeName() ?? "", StringComparer.Ordinal);
}
