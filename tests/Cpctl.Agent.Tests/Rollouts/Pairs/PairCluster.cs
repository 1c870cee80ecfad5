using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Etcd.Membership;
using Cpctl.Etcd.Observation;
using Cpctl.StaticPods.NodeObjects;
using Cpctl.StaticPods.Rollouts;
using Cpctl.TestSupport;

namespace Cpctl.Agent.Tests.Rollouts.Pairs;

/// <summary>
/// Three control-plane nodes, an operator and commands, which take turns in ticks of ten seconds. The product's code decides; this class
/// carries the decisions out and checks each disruption.
/// </summary>
/// <param name="crashAfter">The step after which the process that took it crashes; 0 for none.</param>
/// <param name="outage">For how many ticks that process stays away.</param>
internal sealed class PairCluster(int crashAfter, int outage)
{
    /// <summary>After this many ticks without a step, every grant has expired and nothing will happen any more.</summary>
    private const int Quiet = 7;

    private static readonly ControlPlane ControlPlane = new();
    private static readonly Dictionary<long, string> EtcdHashes = new()
    {
        [1] = "1",
        [2] = "2",
        [3] = "3",
    };

    private readonly List<SimulatedMember> _nodes = [];
    private readonly List<(SimulatedProcess Process, DisruptionRequest Claim, SimulatedMember Node)> _commands = [];
    private SimulatedProcess _operator = null!;
    private ulong _clusterId = 7;
    private long _latest = 1;
    private int _activeUntil;

    public FakeGateStore Etcd { get; } = new();

    public int Tick { get; private set; }

    public int Steps { get; private set; }

    /// <summary>Runs both operations, and returns the claims that still wait in the end, with their reasons.</summary>
    /// <param name="delay">The ticks from the first request to the second.</param>
    public async Task<IReadOnlyList<DisruptionQueueEntry>> RunAsync(
        (string Operation, int Node) first,
        (string Operation, int Node) second,
        int delay
    )
    {
        _operator = new(this);
        _nodes.AddRange(Enumerable.Range(1, 3).Select(number => new SimulatedMember(this, number)));
        Request(first.Operation, first.Node, "1");
        for (; Tick <= delay || (Unfinished().Any() && Tick < _activeUntil + Quiet); Tick++)
        {
            Assert.True(Tick < 200, "the operations take steps for ever");
            if (Tick == delay)
                Request(second.Operation, second.Node, "2");
            await RunTickAsync();
            Etcd.Time.Advance(TimeSpan.FromSeconds(10));
        }

        var waiting = Etcd.Record.Waiting;
        return
        [
            .. Unfinished()
                .Select(operation =>
                    waiting.FirstOrDefault(ticket => ticket.Claim.Operation == operation)
                    ?? throw new InvalidOperationException($"{operation} neither finishes nor says why")
                ),
        ];
    }

    /// <returns>The length of the outage, if the process that took this step crashes.</returns>
    public int? CountStep()
    {
        var crashes = ++Steps == crashAfter;
        _activeUntil = Math.Max(_activeUntil, Tick + (crashes ? outage : 0));
        return crashes ? outage : null;
    }

    /// <summary>Takes the node's member down, and checks that the cluster can spare it.</summary>
    public void Disrupt(SimulatedMember node, string operation, int delay)
    {
        Assert.False(_nodes.Exists(other => other.IsVoter && other.IsDisrupted && node.IsVoter), $"{operation} of {node.Name} overlaps");
        node.GoDown(delay);
        var voters = _nodes.FindAll(other => other.IsVoter);

        // A defragmentation is a short pause, which is accepted where no voter is to spare.
        if (operation != DisruptionKinds.Defragmentation)
            Assert.True(
                voters.Count(voter => !voter.IsDisrupted) >= EtcdClusterView.QuorumOf(voters.Count),
                $"{operation} ends the quorum"
            );
        Observe();
    }

    private void Request(string operation, int number, string id)
    {
        _activeUntil = Math.Max(_activeUntil, Tick);
        if (operation == DisruptionKinds.Rollout)
            _latest++;
        else if (_nodes.Find(one => one.Number == number) is not { Object.Spec: var spec } node)
            return;
        else if (operation == DisruptionKinds.Restart)
            spec.Restart = new() { Id = id, Components = ["etcd"] };
        else if (operation == DisruptionKinds.Reboot)
            (spec.Reboot, spec.Drain) = (new() { Id = id }, new() { State = NodeDrainProgress.Done });
        else if (operation == DisruptionKinds.MachineTrial)
            spec.PoolMachine = new() { Id = id };
        else if (operation == DisruptionKinds.Removal)
            spec.Leave = true;
        else
            _commands.Add((new(this), new(node.Name, operation, id), node));
    }

    private IReadOnlyList<RolloutNodeState> Read() =>
        RolloutNodeStateBuilder.Read(_nodes.Select(node => node.Object), ControlPlane, Etcd.Time.GetUtcNow());

    private IEnumerable<string> Unfinished() =>
        Read()
            .SelectMany(node =>
                new[]
                {
                    node.Request?.Operation,
                    node.IsLeaving ? DisruptionKinds.Removal
                    : node.Current == _latest ? null
                    : DisruptionKinds.Rollout,
                }
            )
            .Concat(_commands.Select(command => command.Claim.Operation))
            .OfType<string>()
            .Distinct(StringComparer.Ordinal);

    private void Observe()
    {
        var voters = _nodes.FindAll(node => node.IsVoter);
        var hasQuorum = voters.Count(node => node.IsUp) >= EtcdClusterView.QuorumOf(voters.Count);
        var leader = (ulong)(voters.FindLast(node => node.IsUp)?.Number ?? 0);
        Etcd.View = new()
        {
            ClusterId = _clusterId,
            IsLinearizable = hasQuorum,
            Members = [.. voters.Select(node => Rollout.Member((ulong)node.Number, node.IsUp && hasQuorum, leader))],
        };
    }

    private async Task RunTickAsync()
    {
        Observe();
        foreach (var command in _commands.ToArray())
            await RunCommandAsync(command.Process, command.Claim, command.Node);
        if (_operator.Runs && Etcd.View.IsLinearizable)
            await RunMembershipAsync();
        if (_operator.Runs && Etcd.View.IsLinearizable)
            await RunRolloutControllerAsync();
        foreach (var node in _nodes.ToArray().Where(_ => Etcd.View.IsLinearizable))
            await node.RunAsync();
    }

    private async Task RunRolloutControllerAsync()
    {
        var reading = await _operator.Gate.ReadAsync([], CancellationToken.None);
        var gate = await _operator.Gate.ObserveAsync(reading, [], DisruptionApiInputs.None, CancellationToken.None);
        var turn = NodeDisruptionPlanner.Next(
            new()
            {
                Nodes = Read(),
                Latest = _latest,
                EtcdHashes = EtcdHashes,
                Gate = gate,
            }
        );
        Assert.Null(await _operator.Gate.WriteAsync(reading, gate, turn.Record, CancellationToken.None));
        if ((turn.Record.Holder?.Claim == gate.Record.Holder?.Claim && !turn.ChangesNodes) || !_operator.Survives())
            return;

        if (turn.Step is RolloutStep.SetNodeTargetRevision target)
            Spec(target.Node).TargetRevision = target.Revision;
        if (turn.Approved is { } request)
            Spec(request.Node).AllowedRestart = request.Id;
        if (turn.ChangesNodes)
            _operator.Survives();

        ControlPlaneNodeSpec Spec(string name) => _nodes.Single(node => node.Name == name).Object.Spec;
    }

    private async Task RunMembershipAsync()
    {
        _nodes.RemoveAll(node => node is { Object.Spec.Leave: true, IsVoter: false });
        if (_operator.Acts() || !_nodes.Exists(node => node.Object.Spec.Leave == true))
            return;

        var never = new Dictionary<ulong, DateTimeOffset>();
        var clock = new MemberTimestamps(default, never, never, new Dictionary<string, DateTimeOffset>(StringComparer.Ordinal));
        var requests = _nodes.Select(node => new JoinOrLeaveRequest(
            node.Name,
            $"https://10.0.0.{node.Number}:2380",
            false,
            node.Object.Spec.Leave == true,
            (ulong)node.Number
        ));
        var step = MembershipPlanner.Next(Etcd.View, new([.. requests], BootstrapMayGo: false), clock);
        if (MemberRemovalPlanner.ClaimOf(step, Etcd.View) is { } claim)
            await AskAsync(_operator, claim, () => Remove(_nodes.Single(node => node.Name == claim.Node), int.MaxValue));
    }

    private async Task RunCommandAsync(SimulatedProcess process, DisruptionRequest claim, SimulatedMember node)
    {
        if (!process.Runs || process.Acts() || !Etcd.View.IsLinearizable)
            return;

        // A command refuses a node that has left, and waits for one that joins again.
        if (!_nodes.Contains(node))
        {
            _commands.RemoveAll(command => command.Claim == claim);
            await process.Gate.ReleaseAsync(claim, [], CancellationToken.None);
        }
        else if (node.IsVoter)
        {
            await AskAsync(process, claim, () => Finish(claim, node));
        }
    }

    private static async Task AskAsync(SimulatedProcess process, DisruptionRequest claim, Action act)
    {
        if (!(await process.Gate.AskAsync(claim, [], DisruptionApiInputs.None, CancellationToken.None)).IsAllowed || !process.Survives())
            return;

        process.Allowed = () =>
        {
            act();

            // A defragmentation holds its grant while the member is down; here the grant expires instead.
            if (process.Survives() && claim.Operation != DisruptionKinds.Defragmentation)
                Assert.True(process.Gate.ReleaseAsync(claim, [], CancellationToken.None).IsCompletedSuccessfully);
        };
    }

    private void Finish(DisruptionRequest claim, SimulatedMember node)
    {
        _commands.RemoveAll(command => command.Claim == claim);
        if (claim.Operation == DisruptionKinds.Defragmentation)
        {
            Disrupt(node, claim.Operation, delay: 0);
        }
        else if (claim.Operation == DisruptionKinds.Repair)
        {
            Remove(node, rejoinsAt: Tick + 3);
        }
        else
        {
            // A restore stops every member on purpose. Its data contains the record of the old cluster.
            Assert.False(_nodes.Exists(other => other.IsVoter && other.IsDisrupted), "the restore overlaps");
            _nodes.ForEach(other => other.GoDown(delay: 0));
            _clusterId++;
            Observe();
        }
    }

    private void Remove(SimulatedMember node, int rejoinsAt)
    {
        node.JoinsAt = rejoinsAt;
        Assert.False(_nodes.Exists(other => other.IsVoter && other.IsDisrupted), $"the removal of {node.Name} ends the quorum");
        Observe();
    }
}
