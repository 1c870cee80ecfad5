using Cpctl.Agent.Grants;
using Cpctl.Agent.Planning;
using Cpctl.Agent.State;
using Cpctl.Agent.Tests.Simulated;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Machines.Configuration;
using Cpctl.Machines.Service;

namespace Cpctl.Agent.Tests.Rollouts.Pairs;

/// <summary>A control-plane node: its object, its etcd member, its agent and its machine service.</summary>
internal sealed class SimulatedMember
{
    private readonly PairCluster _cluster;
    private readonly SimulatedApi _api = new();
    private readonly SimulatedProcess _agent;
    private readonly MachineServiceRequest _request = new();
    private AgentState _state = new() { Desired = 1, LastGood = 1 };
    private MachineServiceState _machine = new() { Boot = "boot" };
    private long _etcdRevision = 1;
    private (int From, int Until) _outage;

    public SimulatedMember(PairCluster cluster, int number)
    {
        (_cluster, Number, _agent) = (cluster, number, new(cluster));
        _api.Target(1);
        Object.Metadata.Name = Name;
        Report();
    }

    public int Number { get; }

    public string Name => $"cp{Number}";

    public ControlPlaneNode Object => _api.Node!;

    /// <summary>The tick from which the node has an etcd member.</summary>
    public int JoinsAt { get; set; }

    public bool IsVoter => _cluster.Tick >= JoinsAt;

    public bool IsUp => _cluster.Tick < _outage.From || !IsDisrupted;

    /// <summary>Whether the member is down, or is about to go down and still answers.</summary>
    public bool IsDisrupted => _cluster.Tick < _outage.Until;

    public void GoDown(int delay) => _outage = (_cluster.Tick + delay, _cluster.Tick + delay + 2);

    public async Task RunAsync()
    {
        RunService();
        if (_agent.Runs && !IsDisrupted)
        {
            Report();
            if (!_agent.Acts() && Object.Spec.Leave != true)
                await RunAgentAsync(Object.Spec);
        }
    }

    private void Report()
    {
        _state = _state with { LastGood = _etcdRevision, Restarted = _state.Restart?.DoneId ?? _state.Restarted };
        Object.Status = new()
        {
            CurrentRevision = _state.LastGood,
            LastGoodRevision = _state.LastGood,
            LastHeartbeat = _cluster.Etcd.Time.GetUtcNow(),
            Components = [new() { Name = "etcd", Ready = true }],
            Restarted = _state.Restarted,
            Machine = new()
            {
                Id = _machine.Target.Id,
                Phase = _machine.Phase,
                Rebooted = _machine.Rebooted,
            },
        };
    }

    private async Task RunAgentAsync(ControlPlaneNodeSpec spec)
    {
        _state = _state with { Restart = RestartProgress.Follow(_state.Restart, spec.Restart, spec.AllowedRestart) };
        if (DisruptionPermitRule.ToBegin(_state, spec) is { } begin && await IsGrantedAsync(begin))
            _state = _state with { Desired = spec.TargetRevision };
        else if (_state.Desired is { } next && next != _state.LastGood && await IsGrantedAsync(DisruptionKinds.Rollout, $"{next}"))
            _agent.Allowed = () => Stop(DisruptionKinds.Rollout, () => _etcdRevision = next);
        else if (_state.Restart is { Next: { } component } restart && await IsGrantedAsync(DisruptionKinds.Restart, restart.Id))
            _agent.Allowed = () => Stop(DisruptionKinds.Restart, () => _state = _state with { Restart = restart.Without(component) });
        else if (spec.Reboot?.Id is { } reboot && reboot != _machine.Rebooted && await IsGrantedAsync(DisruptionKinds.Reboot, reboot))
            Approve(() => (_request.Reboot, _request.RebootApprovedAt) = (reboot, _cluster.Etcd.Time.GetUtcNow()));
        else if (spec.PoolMachine?.Id is { } id && id != _machine.Target.Id && await IsGrantedAsync(DisruptionKinds.MachineTrial, id))
            Approve(() => (_request.Configuration, _request.ConfigurationApprovedAt) = (new() { Id = id }, _cluster.Etcd.Time.GetUtcNow()));
    }

    private Task<bool> IsGrantedAsync(string operation, string id) => IsGrantedAsync(new(operation, id, StopsEtcd: true));

    private async Task<bool> IsGrantedAsync(RequiredDisruptionPermit grant)
    {
        using var gate = new NodeDisruptionGate(Name, _api, _agent.Gate, () => []);
        return _agent.Runs && await gate.ObjectionAsync(grant, allowOutage: false, CancellationToken.None) is null && _agent.Survives();
    }

    private void Approve(Action write)
    {
        write();
        _agent.Survives();
    }

    private void Stop(string operation, Action record)
    {
        record();
        _cluster.Disrupt(this, operation, delay: 0);
        _agent.Survives();
    }

    /// <summary>The service acts on what is on disk, whether or not the agent runs. The member answers for one more tick.</summary>
    private void RunService()
    {
        switch (MachineStepPlanner.Next(_machine, _request, "boot", TimeSpan.Zero, _cluster.Etcd.Time.GetUtcNow()))
        {
            case MachineStep.Reboot(var id):
                _machine = _machine with { Rebooted = id };
                _cluster.Disrupt(this, DisruptionKinds.Reboot, delay: 1);
                break;
            case MachineStep.BeginConfigChange(var configuration):
                _machine = (_machine with { Target = configuration }).Committed();
                _cluster.Disrupt(this, DisruptionKinds.MachineTrial, delay: 1);
                break;
        }
    }
}
