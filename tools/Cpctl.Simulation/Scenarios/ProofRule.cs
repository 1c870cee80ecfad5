using System.Text.Json.Nodes;
using Cpctl.Agent.State;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;
using Cpctl.Simulation.Administration;
using Cpctl.Simulation.Kernel;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.RevisionStorage;

namespace Cpctl.Simulation.Scenarios;

/// <summary>A fatal change reaches one node only, and a node calls a revision good only if it has run it and it can work.</summary>
internal sealed class ProofRule(Truth truth)
{
    /// <summary>The node that got a fatal flag first. Each revision has its own canary, as cpctl can't know which flag is fatal.</summary>
    private readonly Dictionary<(string Flag, long? Revision), Machine> _canaries = [];

    /// <summary>The settings after each edit. A flag may have one canary for each that has it, however many revisions there are.</summary>
    private readonly List<string> _edits = [];
    private readonly Dictionary<Machine, long?> _lastGood = [];
    private readonly HashSet<(Machine Machine, string Pod)> _started = [];

    private bool _wasRetried;

    /// <summary>After a retry, another node may take the place of a canary that has left.</summary>
    public void AllowRetry() => _wasRetried = true;

    public void Started(Machine machine, Container container)
    {
        _started.Add((machine, container.Pod));
        Reached(machine, container.FatalFlag);
    }

    public void Installed() => truth.Watch(ResourceTypes.ControlPlanes.Plural, SeeEdit);

    public void Check()
    {
        foreach (var machine in truth.World.Machines.Where(one => one.IsOn))
        {
            var good = Truth.LastGoodRevision(machine);
            if (good is { } number && good != _lastGood.GetValueOrDefault(machine) && Objection(machine, number) is { } objection)
                truth.World.Violate("unproved revision", $"revision {number} is the last good one on {machine}, but {objection}");
            _lastGood[machine] = good;

            // The kubelet is no container. It starts with the flags of this file.
            if (FileCache.Text(machine.Paths.KubeletEnvironmentFile) is { } flags && IsFatal(flags))
                Reached(machine, Array.Find(flags.Split(' ', '"'), IsFatal));
        }
    }

    private static bool IsFatal(string text) => text.Contains($"={Container.Fatal}-", StringComparison.Ordinal);

    private bool HasControlPlane(Machine machine) =>
        truth.WithRole(NodeRoles.ControlPlane).Contains(machine) && NodeIdentity.TryLoad(machine.Paths)?.Role == NodeRole.ControlPlane;

    private void Reached(Machine machine, string? flag)
    {
        if (flag is null)
            return;

        // A demoted canary has the flag until its new agent writes the kubelet's files.
        if (NodeIdentity.TryLoad(machine.Paths)?.Role == NodeRole.Worker && !_canaries.ContainsValue(machine))
            truth.World.Violate("fatal change", $"{flag} has reached the worker {machine} without a proof");
        if (!HasControlPlane(machine))
            return;

        var state = AgentState.Load(machine.Paths);
        if (!_canaries.TryGetValue((flag, state.Desired), out var first) || (_wasRetried && !HasControlPlane(first)))
            _canaries[(flag, state.Desired)] = machine;
        else if (first != machine)
            truth.World.Violate("fatal change", $"{flag} of revision {state.Desired} was started on {first}, and then on {machine}");

        var tried = _canaries.Where(one => one.Key.Flag == flag).Select(one => one.Value).Distinct().ToList();
        var edits = _edits.Count(settings => settings.Contains($"\"{flag.Split('=')[^1]}\"", StringComparison.Ordinal));
        if (tried.Count(one => !_wasRetried || HasControlPlane(one)) > edits)
            truth.World.Violate("fatal change", $"{flag} was started on {string.Join(" and ", tried)}, after only {edits} edits");
    }

    /// <summary>The beginning and the end of an upgrade's trial count as edits. A rotation does not.</summary>
    private void SeeEdit(JsonObject cluster)
    {
        var fields = Administrator.Components.Append("version").Select(field => cluster["spec"]![field]?.ToJsonString());
        var trial = truth.ControlPlane.Status?.Upgrade?.Trial;
        var settings = $"{string.Join(' ', fields)} {trial?.IsOpen} {trial?.IsCommitted}";
        if (_edits.LastOrDefault() != settings)
            _edits.Add(settings);
    }

    private string? Objection(Machine machine, long number)
    {
        if (new RevisionsOnDisk(machine.Paths).TryRead(number) is not { } revision)
            return null;

        var files = revision.Content.Files;
        if (files.FirstOrDefault(file => IsFatal(file.Text)) is { } fatal)
            return $"{fatal.Path} has a fatal flag";

        var pods = files
            .Where(file => file.IsManifest)
            .Select(file => StaticPod.Of(file.Component)?.PodName(revision.ComponentRevisions[file.Component]));
        return pods.FirstOrDefault(pod => pod is not null && !_started.Contains((machine, pod))) is { } unknown && HasControlPlane(machine)
            ? $"its pod {unknown} has never started there"
            : null;
    }
}
