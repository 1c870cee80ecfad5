using Cpctl.Agent.Execution;
using Cpctl.Agent.Grants;
using Cpctl.Agent.LocalApi;
using Cpctl.Agent.Machine;
using Cpctl.Agent.Tests.Planning;
using Cpctl.Agent.Tests.Simulated;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Status;
using Cpctl.Etcd.Membership;
using Cpctl.KubeClient;
using Cpctl.Machines.Configuration;
using Cpctl.Pki.Sealing;
using Cpctl.StaticPods.Reservations;
using Cpctl.TestSupport;
using static Cpctl.Api.Contract.Status.MachinePhases;

namespace Cpctl.Agent.Tests.Machine;

/// <summary>An agent and the machine service, through their files.</summary>
[Trait("Category", "Unit")]
public sealed class MachineServiceCoordinatorTests : IDisposable
{
    private const string Plain = "files: [{path: /etc/motd, content: pool}]";
    private const string WithReboot = "files: [{path: /etc/motd, content: pool, reboot: true}]";

    private readonly TestMachine _machine = new();
    private readonly SealingKey _key = SealingKey.Create();
    private readonly SimulatedApi _api = new();
    private readonly FakeKubernetes _server = new();
    private readonly AgentStatusView _view;
    private readonly FakeGateStore _etcd = new() { View = Rollout.Members(true, true, true) };
    private readonly NodeDisruptionGate _gate;
    private MachineServiceCoordinator _keeper;
    private bool _startsPods = true;
    private bool _isReady = true;
    private bool _serviceRuns = true;

    public MachineServiceCoordinatorTests()
    {
        Directory.CreateDirectory(_machine.Paths.ManifestsDirectory);
        _api.Target(2);
        Spec.Role = NodeRoles.Worker;
        _view = new AgentStatusView(_machine.Time);
        _gate = new NodeDisruptionGate("cp1", _api, new GateClient(_etcd, _machine.Time), () => []);
        _keeper = StartAgent();
    }

    private ControlPlaneNodeSpec Spec => _api.Node!.Spec;

    private MachineServiceRequest? Request =>
        MachineJson.Load(_machine.Paths.MachineRequestFile, MachineJson.Default.MachineServiceRequest);

    private bool HasProofPod => File.Exists(_machine.Paths.Manifest(MachineHealthCheck.PodName));

    public void Dispose()
    {
        _key.Dispose();
        _gate.Dispose();
        _machine.Dispose();
    }

    [Fact]
    public async Task Configuration_WhoseAgentIsReplacedInTheTrial_IsConfirmed_AndLeavesNothingWhenItIsWithdrawn()
    {
        Give(MachineSpecs.ConfigurationOf(Plain));
        Assert.Equal((Verifying, true), (await RunAsync(turns: 3), HasProofPod));
        Assert.Equal(_machine.Report.Trial!.Value, Request!.ObjectionTrial);

        _keeper = StartAgent();
        Assert.Equal((Applied, false), (await RunAsync(), HasProofPod));
        Assert.Equal("pool", _machine.Read("/etc/motd"));

        Give(new());
        Assert.Equal((Applied, "own"), (await RunAsync(), _machine.Read("/etc/motd")));
        Assert.False(File.Exists(_machine.Paths.MachineRequestFile));
    }

    [Theory]
    [InlineData(Plain, false, true, true, "the node does not reach the API")]
    [InlineData(Plain, true, false, true, "the kubelet does not start a new pod")]
    [InlineData(Plain, true, true, false, "kubelet is not ready")]
    [InlineData(WithReboot, false, true, true, "the node does not reach the API")]
    public async Task Configuration_WithWhichTheNodeDoesNotWork_IsUndone(
        string spec,
        bool reachesApi,
        bool startsPods,
        bool isReady,
        string reason
    )
    {
        (_startsPods, _isReady) = (startsPods, isReady);
        _server.Refuse = (_, _) => reachesApi ? null : new KubernetesTransportException("no route", null);
        Give(MachineSpecs.ConfigurationOf(spec));

        Assert.Equal((Failed, false), (await RunAsync(), HasProofPod));

        Assert.Contains(reason, _keeper.Status!.Message, StringComparison.Ordinal);
        Assert.Equal("own", _machine.Read("/etc/motd"));
    }

    [Fact]
    public async Task Configuration_ThatStartsPodsOnlyAfterItsReboot_WaitsForTheDrain()
    {
        (_startsPods, _machine.AtBoot) = (false, () => _startsPods = true);
        Give(MachineSpecs.ConfigurationOf(WithReboot));
        (Spec.Reboot, Spec.Drain) = (new() { Id = "r" }, new());
        Assert.Equal((RebootRequired, 0), (await RunAsync(), _machine.Reboots));

        Spec.Drain.State = NodeDrain.Done;

        Assert.Equal((Applied, 1, "r"), (await RunAsync(), _machine.Reboots, _keeper.Status!.Rebooted));
    }

    [Fact]
    public async Task Reboot_IsReportedOnlyWhenTheNodeIsHealthyAgain()
    {
        (Spec.Reboot, Spec.Drain) = (new() { Id = "r" }, new() { State = NodeDrain.Done });
        _machine.AtBoot = () => _isReady = false;
        await RunAsync(turns: 5);
        Assert.Equal((1, null), (_machine.Reboots, _keeper.Status!.Rebooted));

        _isReady = true;
        await RunAsync(turns: 1);

        Assert.Equal((1, "r"), (_machine.Reboots, _keeper.Status!.Rebooted));
    }

    [Theory]
    [InlineData("nothing", 1)]
    [InlineData("cancelled", 0)]
    [InlineData("approval withdrawn", 0)]
    [InlineData("API lost", 0)]
    [InlineData("another voter down", 0)]
    [InlineData("another holder", 0)]
    public async Task Reboot_ApprovedWhileTheServiceIsDown_HappensOnlyIfStillGranted(string meanwhile, int reboots)
    {
        await ApproveRebootWithoutServiceAsync();

        Spec.Reboot = meanwhile == "cancelled" ? null : Spec.Reboot;
        Spec.AllowedRestart = meanwhile == "approval withdrawn" ? null : "r";
        _api.IsDown = meanwhile == "API lost";
        _etcd.View = Rollout.Members(true, true, meanwhile != "another voter down");
        if (meanwhile == "another holder")
            _etcd.Grant(new DisruptionRequest("cp2", "Reboot", "other"));
        await RunAsync(turns: 1);
        _serviceRuns = true;
        await RunAsync(turns: 3);

        Assert.Equal(reboots, _machine.Reboots);
    }

    [Fact]
    public async Task Reboot_WhoseAgentDiedAfterApprovingIt_Expires()
    {
        await ApproveRebootWithoutServiceAsync();

        _machine.Time.Advance(MachineServiceRequest.ApprovalLifetime);
        await _machine.AskAsync(Request!);

        Assert.Equal(0, _machine.Reboots);
    }

    [Fact]
    public async Task Configuration_TakenBackWhileTheServiceIsDown_IsNeverApplied()
    {
        _serviceRuns = false;
        Give(MachineSpecs.ConfigurationOf(Plain));
        await RunAsync(turns: 2);

        Spec.PoolMachine = null;
        _serviceRuns = true;

        Assert.Equal((Applied, "own"), (await RunAsync(turns: 5), _machine.Read("/etc/motd")));
    }

    [Fact]
    public async Task Configuration_ThatCannotBeRead_DoesNotTakeTheGrantAgain_UntilItCan()
    {
        Give(MachineSpecs.ConfigurationOf(Plain));
        var readable = Spec.PoolMachine!;
        (Spec.Role, Spec.AllowedRestart) = (NodeRoles.ControlPlane, readable.Id);
        Spec.PoolMachine = readable with { Configuration = "{ torn" };
        Assert.Equal(Failed, await RunAsync(turns: 1));

        // The operator releases the grant of a trial that has failed.
        _etcd.Record = new();
        Assert.Equal((Failed, true), (await RunAsync(turns: 3), _etcd.Record.IsEmpty));

        Spec.PoolMachine = readable;
        Assert.Equal((Applied, "pool"), (await RunAsync(), _machine.Read("/etc/motd")));
    }

    private async Task ApproveRebootWithoutServiceAsync()
    {
        _serviceRuns = false;
        (Spec.Role, Spec.AllowedRestart) = (NodeRoles.ControlPlane, "r");
        (Spec.Reboot, Spec.Drain) = (new() { Id = "r" }, new() { State = NodeDrain.Done });
        await RunAsync(turns: 5);
        Assert.Equal("Reboot", _etcd.Record.Holder?.Claim.Operation);
    }

    private void Give(MachineConfiguration configuration) =>
        Spec.PoolMachine = configuration.Assign(_api.Node!, [], TestSpecs.Node.ClusterId);

    private MachineServiceCoordinator StartAgent()
    {
        var proof = new MachineHealthCheck(
            "w1",
            new ManifestDirectory(_machine.Paths, _machine.Time),
            _view,
            () => _server,
            _ => Task.FromResult<NodeCapacity?>(null),
            _machine.Time
        );
        var keeper = new MachineServiceCoordinator(_machine.Paths, TestSpecs.Node, _api, _view, proof, _gate, () => { }, _machine.Time);
        keeper.Resume();
        return keeper;
    }

    /// <summary>Agent and service take turns; by default for longer than a trial lasts.</summary>
    /// <returns>The phase that the agent reports then.</returns>
    private async Task<string> RunAsync(int turns = 70)
    {
        for (var turn = 0; turn < turns; turn++)
        {
            _machine.Write(_machine.Paths.OnNode(_machine.Paths.MachineUnitsMarker), "");
            Observe();
            await _keeper.TurnAsync(_key, TestContext.Current.CancellationToken);
            _machine.Time.Advance(TimeSpan.FromSeconds(5));
            if (!_serviceRuns || Request is not { } request)
                continue;

            var reboots = _machine.Reboots;
            await _machine.AskAsync(request);
            MachineJson.Save(_machine.Paths.MachineReportFile, _machine.Report, MachineJson.Default.MachineServiceReport);
            if (_machine.Reboots > reboots)
                _keeper = StartAgent();
        }

        return _keeper.Status!.Phase;
    }

    private void Observe()
    {
        _view.Observation = Observations.Settled with
        {
            Pods =
                _startsPods && HasProofPod && _machine.Report.Trial is { } trial
                    ? [Observations.Run(MachineHealthCheck.PodName, trial, 1)]
                    : [],
        };
        var status = new ControlPlaneNodeStatus { Components = [new() { Name = "kubelet", Ready = _isReady }] };
        _view.Update(
            new NodeReport
            {
                Time = _machine.Time.GetUtcNow(),
                Node = new() { Status = status },
            }
        );
    }
}
