using System.Net;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Agent.State;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Membership;
using Cpctl.Simulation.Administration;
using Cpctl.Simulation.Etcd;
using Cpctl.Simulation.Hosts;
using Cpctl.Simulation.Kernel;
using Cpctl.Simulation.Kubernetes;

namespace Cpctl.Simulation.Scenarios;

/// <summary>What is so in an installed world, read from the models without network or delay.</summary>
internal sealed class Truth(World world)
{
    private static readonly IPAddress VirtualIP = IPAddress.Parse(Installer.VirtualIP);

    private readonly ConditionalWeakTable<JsonObject, object> _parsed = [];
    private Action<StoreChange>? _watchers;
    private EtcdCluster? _restored;

    public World World => world;

    public TimeSpan Now => world.Clock.Elapsed;

    public EtcdCluster EtcdCluster => _restored ?? world.Part<EtcdClusters>().All[0];

    public ControlPlane ControlPlane =>
        Objects.Get(ResourceTypes.ControlPlanes.Plural, null, ControlPlane.OnlyName) is { } item
            ? (ControlPlane)_parsed.GetValue(item, one => one.Deserialize(ApiJson.Default.ControlPlane)!)
            : new();

    /// <summary>Whether an operator has renewed the status recently.</summary>
    public bool IsStatusFresh => world.Clock.GetUtcNow() - ControlPlane.Status?.RenewedAt < TimeSpan.FromSeconds(30);

    /// <summary>The machines that have a ControlPlaneNode, by name.</summary>
    public IEnumerable<(Machine Machine, ControlPlaneNode Node)> Nodes =>
        from item in Objects.List(ResourceTypes.ControlPlaneNodes.Plural)
        let node = (ControlPlaneNode)_parsed.GetValue(item, one => one.Deserialize(ApiJson.Default.ControlPlaneNode)!)
        join machine in world.Machines on node.Metadata.Name equals machine.Name
        select (machine, node);

    public IEnumerable<Machine> AddressHolders => world.Machines.Where(machine => machine.Has(VirtualIP));

    /// <summary>The operation that holds the gate.</summary>
    public DisruptionRequest? Grant =>
        EtcdCluster.Store.Get(EtcdGateStore.Key) is { Value.Length: > 0 } stored
            ? JsonSerializer.Deserialize(stored.Value, DisruptionGateJson.Default.DisruptionGateState)?.Holder?.Claim
            : null;

    public ApiObjects Objects => new(EtcdCluster.Store, world.Clock);

    /// <summary>The containers of one of <see cref="ComponentNames"/>.</summary>
    public static IEnumerable<(Container Container, SimulatedProcess Process)> Running(Machine machine, string component) =>
        machine.Part<Runtime>().Running.Where(one => one.Container.Pod.StartsWith(component, StringComparison.Ordinal));

    public static IEnumerable<ApiServer> ApiServers(Machine machine) =>
        machine.Ports.Values.Select(port => port.Server).OfType<ApiServer>();

    public static bool HasReadyApi(Machine machine) => ApiServers(machine).Any(server => server.IsReady);

    public static bool HasAgent(Machine machine) => Running(machine, ComponentNames.Agent).Any();

    public static long? LastGoodRevision(Machine machine) => FileCache.Get(machine.Paths, AgentState.Load).LastGood;

    public static string DataOf(Machine machine) => Path.Combine(machine.Paths.EtcdDataDirectory, "member");

    /// <summary>Tells of each later write to one of cpctl's resources, however soon another follows.</summary>
    public void Watch(string plural, Action<JsonObject> written)
    {
        var folder = $"/registry/{CpctlApiGroup.Group}/{plural}/";
        _watchers += Tell;
        EtcdCluster.Store.Changed += Tell;

        void Tell(StoreChange change)
        {
            if (change.Now is { } value && change.Key.StartsWith(folder, StringComparison.Ordinal))
                written(StoredObject.Of(value).Item);
        }
    }

    /// <summary>Makes a restored cluster the one that counts. Watchers see all its objects as written.</summary>
    public void SwitchTo(EtcdCluster restored)
    {
        _restored = restored;
        restored.Store.Changed += _watchers;
        foreach (var value in restored.Store.Range(""))
            _watchers?.Invoke(new StoreChange(value.ModRevision, value.Key, value, null));
    }

    public IEnumerable<Machine> WithRole(string role) => Nodes.Where(one => one.Node.Spec.Role == role).Select(one => one.Machine);

    public bool Says(string type, string status) =>
        ControlPlane.Status?.Conditions.Any(one => one.Type == type && one.Status == status) == true;

    /// <summary>Returns what does not work on a control-plane node.</summary>
    public IEnumerable<string> Defects(Machine machine)
    {
        if (!EtcdCluster.Voters.Any(voter => voter.Machine == machine && voter.Running is { Serves: true }))
            yield return $"{machine} has no etcd voter that serves";
        if (!HasReadyApi(machine))
            yield return $"{machine} has no ready API server";
        if (!HasAgent(machine))
            yield return $"{machine} has no agent";
    }
}
