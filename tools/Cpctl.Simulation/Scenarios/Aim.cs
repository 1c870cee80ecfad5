using Cpctl.Api.Contract.Resources;
using Cpctl.Simulation.Kernel;

namespace Cpctl.Simulation.Scenarios;

/// <summary>Finds the moment and the victim of an event.</summary>
internal sealed class Aim(Truth truth)
{
    public const string EtcdStop = "etcd-stop";
    public const string PodStart = "pod-start";
    public const string NewGrant = "grant";
    public const string MemberChange = "member-change";

    /// <summary>If its moment does not come within these seconds, the event happens anyway.</summary>
    private const double LongestWait = 90;

    /// <summary>Whether a node is among the machines that `on` names. The last argument is the machine of the event's moment.</summary>
    private static readonly Dictionary<string, Func<Truth, Machine, ControlPlaneNode, Machine?, bool>> Fits = new(StringComparer.Ordinal)
    {
        [""] = (_, _, node, _) => node.Spec.Role == NodeRoles.ControlPlane,
        ["control-plane"] = (_, _, node, _) => node.Spec.Role == NodeRoles.ControlPlane,
        ["node"] = (_, _, _, _) => true,
        ["worker"] = (_, _, node, _) => node.Spec.Role == NodeRoles.Worker,
        ["dead"] = (_, machine, _, _) => !machine.IsOn,
        ["leader"] = (truth, machine, _, _) => machine == truth.EtcdCluster.Leader?.Machine,
        ["operator"] = (truth, machine, _, _) => machine.Name == truth.ControlPlane.Status?.RenewedBy,
        ["gate"] = (truth, machine, _, _) => machine.Name == truth.Grant?.Node,
        ["canary"] = (_, _, node, _) => IsCanary(node),
        ["address"] = (truth, machine, _, _) => truth.AddressHolders.Contains(machine),
        ["same"] = (_, machine, _, scene) => machine == scene,
        ["other"] = (_, machine, node, scene) => node.Spec.Role == NodeRoles.ControlPlane && machine != scene,
    };

    private readonly List<(string Moment, TaskCompletionSource<Machine?> Came)> _waiting = [];

    public static IReadOnlyList<string> Moments { get; } = [EtcdStop, PodStart, NewGrant, MemberChange];

    public static IReadOnlyList<string> Targets { get; } = [.. Fits.Keys];

    /// <summary>Wakes only the event that has waited longest, so that faults spread over several moments.</summary>
    public void Announce(string moment, Machine? machine)
    {
        _waiting.RemoveAll(one => one.Came.Task.IsCompleted);
        _waiting.Find(one => one.Moment == moment).Came?.TrySetResult(machine);
    }

    /// <summary>Returns the machine on which the moment came, if it did.</summary>
    public async Task<Machine?> WaitAsync(string moment, CancellationToken cancellationToken)
    {
        if (moment.Length == 0)
            return null;

        var came = new TaskCompletionSource<Machine?>(TaskCreationOptions.RunContinuationsAsynchronously);
        _waiting.Add((moment, came));
        await Task.WhenAny(came.Task, truth.World.DelayAsync(LongestWait, cancellationToken));
        cancellationToken.ThrowIfCancellationRequested();
        came.TrySetResult(null);
        return await came.Task;
    }

    /// <summary>Returns the event's machine. If nobody has the wanted part, such as the gate, a control-plane node stands in.</summary>
    /// <param name="scene">The machine on which the event's moment came.</param>
    public Machine? Find(StoryEvent one, Machine? scene)
    {
        var choices = truth.Nodes.Where(its => Fits[one.On](truth, its.Machine, its.Node, scene)).Select(its => its.Machine).ToList();
        choices = choices.Count > 0 || one.On == "worker" ? choices : [.. truth.WithRole(NodeRoles.ControlPlane)];
        return choices.Count == 0 ? null : choices[one.Pick % choices.Count];
    }

    /// <summary>Whether the node tries its target revision, or has failed with it.</summary>
    public static bool IsCanary(ControlPlaneNode node) =>
        node is { Spec.Role: NodeRoles.ControlPlane, Status.LastGoodRevision: { } good } && good != node.Spec.TargetRevision;
}
