using Cpctl.Api.Contract;
using Cpctl.Bootstrap.Nodes;
using Cpctl.KubeClient.Resilience;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Host;
using Cpctl.NodeLocal.Kubelets;
using Cpctl.NodeLocal.Tests;
using Cpctl.NodeLocal.Tests.Host;
using Cpctl.NodeLocal.Tests.Phases;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Bootstrap.Tests.Nodes;

[Trait("Category", "Unit")]
public sealed class KubeletConditionWaiterTests : IDisposable
{
    private const string Pod = "cpctl-agent-r1";
    private const string Image = "registry.example.org/cpctl:0.1.0";

    private readonly TemporaryNode _node = new();
    private readonly FakeHost _host = new() { HasSystemd = true };
    private readonly FakeCri _cri = new();
    private readonly FakeTimeProvider _time = new(DateTimeOffset.FromUnixTimeSeconds(1000));
    private readonly List<string> _said = [];

    public void Dispose() => _node.Dispose();

    [Fact]
    public async Task Until_KubeletInACrashLoop_FailsEarlyWithItsError()
    {
        _host.Answers["--since=@1000"] = "F0102 1 server.go:269] swap is on\ngoroutine 1\nF0102 2 server.go:269] swap is on\ngoroutine 2\n";
        _host.Answers["--lines=10"] = "goroutine 2\nkubelet.service: Failed with result 'exit-code'.\n";

        var error = await FailAsync(restartsPerLook: 1);

        Assert.Equal("the kubelet exits again and again", error.What);
        Assert.Equal(
            """
            systemd restarted kubelet.service 10 times
            the last errors of kubelet.service:
              F0102 2 server.go:269] swap is on
            the last lines of kubelet.service:
              goroutine 2
              kubelet.service: Failed with result 'exit-code'.
            """,
            error.Why
        );
        Assert.Equal(["waiting for it", "the kubelet exits again and again; missing"], _said.Distinct());
    }

    [Fact]
    public async Task Until_ProbeKeepsFailing_ShowsItsErrorOnlyAfterAUsualStart()
    {
        await FailAsync(restartsPerLook: 0);
        Assert.Equal(["waiting for it", "missing"], _said.Distinct());
    }

    [Fact]
    public async Task Until_CrashLoopDuringATrial_LeavesItToTheGuard()
    {
        TemporaryNode.Write(_node.Paths.KubeletTrialFile);
        Assert.Equal("waited 60 s for it", (await FailAsync(restartsPerLook: 1)).What);
    }

    [Fact]
    public async Task Until_KubeletRestartedOnlyBeforeTheWait_QuotesThePodAndTheJournal()
    {
        Container(CriContainerState.Running, 0, "");
        _host.Answers["--lines=10"] = "all is well\n";
        Assert.Equal(
            "missing\nthe last lines of cpctl-agent:\n  no route to host\nthe last lines of kubelet.service:\n  all is well",
            (await FailAsync(restartsPerLook: 0)).Why
        );
    }

    [Fact]
    public async Task Until_KubeletAndRuntimeAreStopped_NamesBoth()
    {
        _cri.Fault = new CriException("no socket", isUnreachable: true);
        _host.Answers["--lines=10"] = "Stopped\n";
        Assert.StartsWith(
            "kubelet.service is inactive; missing\nno socket\nthe last lines of containerd.service:\n  Stopped",
            (await FailAsync(restartsPerLook: 0, "inactive")).Why,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Start_KubeletHasAProcess_CountsOnlyOnceItStartedAPod()
    {
        _host.HasSystemd = false;
        _host.Processes.Add(new RunningProcess(9, ["kubelet", "--config=/var/lib/kubelet/config.yaml"]));
        _time.AutoAdvanceAmount = TimeSpan.FromSeconds(30);
        var start = new KubeletStarter(new KubeletServiceControl(_host, _node.Paths), _cri, _node.Paths, Wait());

        var error = await Assert.ThrowsAsync<CpctlException>(() => start.EnsureAsync(new SilentProgress(), Cancellation));
        Assert.Equal("waited 300 s for the kubelet to start a pod", error.What);

        _cri.Pods.Add($"{Pod}-cp1");
        await start.EnsureAsync(new SilentProgress(), Cancellation);
    }

    [Fact]
    public async Task Describe_ImageIsThereOnlyUnderItsTag_NamesTheFailedPull()
    {
        const string pinned = $"{Image}@sha256:5f1e";
        _cri.Images.Add(Image);
        TemporaryNode.Write(_node.Paths.Manifest(Pod), $"spec:\n  containers:\n  - image: {pinned}\n");
        var pods = new StaticPodStateDescriber(_cri, _node.Paths, "cp1")
        {
            PullFailures = new Dictionary<string, string> { [pinned] = "timeout" },
        };

        Assert.Equal(
            $"{Pod}: its image {pinned} is not on this node, and can't be pulled: timeout",
            await pods.DescribeAsync(Pod, Cancellation)
        );
        _cri.Images.Add(pinned);
        Assert.Equal($"{Pod}: the kubelet has not started it yet", await pods.DescribeAsync(Pod, Cancellation));
    }

    [Theory]
    [InlineData("Unknown", "ended when the machine or its container runtime stopped; the kubelet has not restarted it yet")]
    [InlineData("Error", "exited with code 255 after 0 restarts; its last log lines:\nno route to host")]
    public async Task Describe_ContainerExited_QuotesItsLogUnlessThePowerWasCut(string reason, string expected)
    {
        Container(CriContainerState.Exited, 255, reason);
        Assert.Equal($"{Pod}: {expected}", await new StaticPodStateDescriber(_cri, _node.Paths, "cp1").DescribeAsync(Pod, Cancellation));
    }

    private void Container(CriContainerState state, int exitCode, string reason)
    {
        const string log = "/var/log/pods/agent/0.log";
        var none = new Dictionary<string, string>();
        TemporaryNode.Write(_node.Paths.At(log), "2030-01-02T03:04:05.000000001Z stdout F no route to host\n");
        _cri.Pods.Add($"{Pod}-cp1");
        _cri.Statuses[$"{Pod}-cp1"] = new CriContainerStatus(
            "",
            "",
            0,
            state,
            default,
            null,
            null,
            exitCode,
            "",
            "",
            reason,
            "",
            log,
            none,
            none
        );
    }

    private KubeletConditionWaiter Wait() =>
        new(new NodeServices(_time, _host, _node.Paths), _cri, new Polling(_time, TimeSpan.Zero), ["cpctl-agent"]);

    /// <summary>Runs a wait that must fail, with a kubelet that has already restarted 500 times, and returns the error.</summary>
    private Task<CpctlException> FailAsync(int restartsPerLook, string state = "active")
    {
        var restarts = 500;
        return Assert.ThrowsAsync<CpctlException>(() =>
            Wait().UntilAsync("it", TimeSpan.FromMinutes(1), LookAsync, _said.Add, "", Cancellation)
        );

        Task<string?> LookAsync(CancellationToken cancellationToken)
        {
            _time.Advance(TimeSpan.FromSeconds(2));
            restarts += restartsPerLook;
            _host.Answers["show"] = $"NRestarts={restarts}\nActiveState={state}\n";
            return Task.FromResult<string?>("missing");
        }
    }
}
