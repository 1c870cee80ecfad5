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

    private readonly List<(string Moment, TaskCompletionSource<Machine?> Came)> _waiting = [];

    public static IReadOnlyList<string> Moments { get; } = [EtcdStop, PodStart, NewGrant, MemberChange];

    public static IReadOnlyList<string> Targets { get; } =
    ["", "control-plane", "node", "worker", "dead", "leader", "operator", "gate", "canary", "address", "same", "other"];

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
        var nodes = truth.Nodes.Select(node => node.Machine).ToList();
        var controlPlanes = truth.WithRole(NodeRoles.ControlPlane).ToList();
        var qualified = one.On switch
        {
            "" or "control-plane" => controlPlanes,
            "node" => nodes,
            "worker" => truth.WithRole(NodeRoles.Worker),
            "dead" => nodes.Where(node => !node.IsOn),
            "leader" => nodes.Where(node => node == truth.EtcdCluster.Leader?.Machine),
            "operator" => nodes.Where(node => node.Name == truth.ControlPlane.Status?.RenewedBy),
            "gate" => nodes.Where(node => node.Name == truth.Grant?.Node),
            "canary" => truth.Nodes.Where(node => IsCanary(node.Node)).Select(node => node.Machine),
            "address" => truth.AddressHolders,
            "same" => nodes.Where(node => node == scene),
            "other" => controlPlanes.Where(node => node != scene),
            _ => throw new FormatException($"on={one.On} names no machines"),
        };
        var choices = qualified.ToList();
        choices = choices.Count > 0 || one.On == "worker" ? choices : controlPlanes;
        return choices.Count == 0 ? null : choices[one.Pick % choices.Count];
    }

    /// <summary>Whether the node tries its target revision, or has failed with it.</summary>
    public static bool IsCanary(ControlPlaneNode node) =>
        node is { Spec.Role: NodeRoles.ControlPlane, Status.LastGoodRevision: { } good } && good != node.Spec.TargetRevision;
}
