using Cpctl.Pki.Rotation;

namespace Cpctl.Pki.Tests.Rotation;

/// <summary>
/// A model of a cluster that rotates one key repeatedly with every possible lag: nodes fetch the published keys late, components load them
/// later, certificates are replaced one at a time, and the operator decides from old reports.
/// </summary>
internal sealed class RotationModel
{
    private readonly List<ModelNode> _nodes = [];
    private readonly HashSet<string> _stored = [];
    private int _keys;
    private int _names;

    internal RotationModel(int controlPlane, int workers)
    {
        KeyRing = new KeyRing(NewKey());
        for (var i = 0; i < controlPlane + workers; i++)
            Join(isWorker: i >= controlPlane).Finish();
    }

    internal KeyRing KeyRing { get; private set; }

    internal int Rotations { get; private set; }

    internal IReadOnlyList<ModelNode> Nodes => _nodes;

    /// <summary>Applies one action to the model, if it is possible.</summary>
    internal void Do(ModelAction action, int which)
    {
        var node = _nodes[which % _nodes.Count];
        switch (action)
        {
            case ModelAction.Rotate when KeyRing.Phase == RotationPhase.Stable:
                KeyRing = KeyRing.Publish(NewKey());
                break;
            case ModelAction.Decide:
                Decide();
                break;
            case ModelAction.DecideAndDie:
                RotationPlanner.Next(KeyRing, MemberStates(), Remaining());
                break;
            case ModelAction.JoinControlPlane when _nodes.Count < 8:
                Join(isWorker: false);
                break;
            case ModelAction.JoinWorker when _nodes.Count < 8:
                Join(isWorker: true);
                break;
            case ModelAction.Remove when _nodes.Count(other => !other.IsWorker && other.IsMember) > 1 || node.IsWorker || !node.IsMember:
                _nodes.Remove(node);
                break;
            case ModelAction.GoDown:
                node.IsDown = true;
                break;
            case ModelAction.ComeBack:
                node.IsDown = false;
                break;
            case ModelAction.FinishJoin when !node.IsDown:
                node.Finish();
                break;
            case ModelAction.TakeUp when node.Works:
                node.TakeUp(KeyRing);
                break;
            case ModelAction.Load when node.Works:
                node.Load();
                break;
            case ModelAction.Reissue when node.Works:
                node.Reissue(which, SignerFor(node, which));
                break;
            case ModelAction.Report when node.Works:
                node.Report();
                break;
            case ModelAction.Work when !node.IsDown:
                Work(node);
                break;
            case ModelAction.Store when node is { Works: true, IsWorker: false }:
                _stored.Add(node.Taken.Active);
                break;
        }
    }

    /// <summary>Brings all nodes up and runs them until nothing is left to do.</summary>
    internal void Settle()
    {
        for (var round = 0; round < 12; round++)
        {
            foreach (var node in _nodes.OrderBy(node => node.IsWorker))
            {
                node.IsDown = false;
                Work(node);
            }

            Decide();
        }
    }

    /// <summary>Who would refuse whom; empty when every pair trusts each other and every stored value can be read.</summary>
    internal List<string> Violations()
    {
        var members = _nodes.FindAll(node => node.IsMember);
        var shown = members.SelectMany(node => node.Shown).ToHashSet(StringComparer.Ordinal);
        List<string> violations = [];
        foreach (var reader in members)
        {
            foreach (var key in reader.IsWorker ? shown : shown.Concat(_stored))
            {
                if (!reader.Accepts.Contains(key))
                    violations.Add($"{reader.Name} does not accept {key} (ring {KeyRing})");
            }
        }

        return violations;
    }

    private void Work(ModelNode node)
    {
        node.Finish();
        node.TakeUp(KeyRing);
        node.Load();
        for (var piece = 0; piece < ModelNode.Pieces; piece++)
            node.Reissue(piece, SignerFor(node, piece));

        node.Report();
    }

    private void Decide()
    {
        switch (RotationPlanner.Next(KeyRing, MemberStates(), Remaining()))
        {
            case RotationStep.ActivateNextKey:
                KeyRing = KeyRing.Activate();
                break;
            case RotationStep.RewriteDataWithActiveKey:
                _stored.Clear();
                _stored.Add(KeyRing.Active);
                break;
            case RotationStep.DropRetiredKey:
                KeyRing = KeyRing.Drop();
                Rotations++;
                break;
        }
    }

    /// <summary>
    /// Returns the key that would sign for a node. For a worker, only an operator that has the published active key signs; otherwise null.
    /// </summary>
    private string? SignerFor(ModelNode node, int which)
    {
        if (!node.IsWorker)
            return node.Taken.Active;

        var leaders = _nodes.Where(other => other is { IsWorker: false, Works: true }).ToList();
        return leaders.Count > 0 && leaders[which % leaders.Count].Taken.Active == KeyRing.Active ? KeyRing.Active : null;
    }

    private ModelNode Join(bool isWorker)
    {
        var node = new ModelNode($"n{_names++}", isWorker, KeyRing);
        _nodes.Add(node);
        return node;
    }

    private List<NodeTrustState> MemberStates() => [.. _nodes.Select(node => node.Reported)];

    private RetiredKeyUse[] Remaining() =>
        [.. _stored.Where(key => key != KeyRing.Active).Select(key => new RetiredKeyUse(key, "Secrets", CanBeReplaced: true))];

    private string NewKey() => $"k{_keys++}";
}
