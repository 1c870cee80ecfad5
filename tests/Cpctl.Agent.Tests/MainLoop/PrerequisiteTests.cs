using System.Text.Json.Nodes;
using Cpctl.Agent.Tests.Simulated;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal.Cri;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Reservations;

namespace Cpctl.Agent.Tests.MainLoop;

/// <summary>Nothing stops on a node until all that the revision needs is there, and nothing is committed without its proof.</summary>
[Trait("Category", "Unit")]
public sealed class PrerequisiteTests : IDisposable
{
    private const long Mi = 1 << 20;
    private const string Pause = "example.org/pause:1";

    private static readonly Dictionary<string, Revision> Changes = new(StringComparer.Ordinal)
    {
        ["api"] = SecondRevision.ApiServerChanged,
        ["etcd"] = SecondRevision.EtcdChanged,
        ["agent"] = Simulation.Next(Simulation.First, spec => spec, "example.org/cpctl:next"),
        ["scheduler"] = Next(spec => Scheduler(spec, "2")),
        ["kubelet"] = Next(spec => Kubelet(spec, """{"serializeImagePulls": false}""")),
        ["reserved"] = Next(spec => Kubelet(spec, """{"systemReserved": {"cpu": "500m"}}""")),
        ["limit"] = Next(spec => Kubelet(spec, """{"maxPods": 100}""")),
    };

    private readonly Simulation _node = new();

    private List<int> Containers => [.. _node.Node.Alive.Select(pod => pod.Id)];

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData("api", 40, 1000, 9, "60m of CPU")]
    [InlineData("api", 100, 200, 9, "56Mi of memory")]
    [InlineData("api", 100, 256, 0, "room for 1 more pod")]
    [InlineData("etcd", 299, 1000, 9, "1m of CPU")]
    [InlineData("agent", 0, 1000, 9, "100m of CPU")]
    [InlineData("kubelet", 0, 0, 0, "room for 1 more pod")]
    [InlineData("reserved", 400, 0, 9, "100m of CPU")]
    [InlineData("limit", 0, 0, 9, "room for 2 more pods")]
    public async Task Revision_NodeIsFull_ChangesNothingAndSaysWhyUntilThereIsRoom(
        string change,
        int cpu,
        int memory,
        int pods,
        string lack
    )
    {
        await _node.AfterFirstRevisionAsync();
        var (before, steps) = (Containers, _node.Steps.Count);
        Leave(new(cpu, memory * Mi, pods));

        _node.Offer(Changes[change]);
        await _node.UntilAsync(() => _node.Failures.Lasting.Count > 0);

        Assert.Contains($"the node lacks {lack} for revision 2", _node.Report!.Waiting, StringComparison.Ordinal);
        Assert.Equal(before, Containers);
        Assert.Equal(["prepare certificates and programs"], _node.Steps.Skip(steps));

        Leave(new(1000, 1000 * Mi, 20));
        await _node.ConvergeAsync();
        Assert.Equal(2, _node.State.LastGood);
        Assert.Empty(_node.Failures.Lasting);
    }

    [Theory]
    [InlineData("scheduler", 0, 0, 0)]
    [InlineData("kubelet", 0, 0, 1)]
    [InlineData("api", 100, 256, 1)]
    public async Task Revision_FitsExactly_IsCommitted(string change, int cpu, int memory, int pods)
    {
        await _node.AfterFirstRevisionAsync();
        Leave(new(cpu, memory * Mi, pods));

        await _node.RollOutAsync(Changes[change]);

        Assert.Equal(2, _node.State.LastGood);
    }

    [Fact]
    public async Task Revision_NoApiServerTellsTheRoom_WaitsForTheTimeoutBeforeItMayRepairThem()
    {
        await _node.AfterFirstRevisionAsync();
        var before = Containers;
        _node.Room = () => throw new IOException("connection refused");

        _node.Offer(Changes["api"]);
        await _node.UntilAsync(() => _node.Failures.Lasting.Count > 0);

        Assert.EndsWith("has room for revision 2: connection refused", _node.Report!.Waiting, StringComparison.Ordinal);
        Assert.Equal(before, Containers);
        await _node.ConvergeAsync();
        Assert.Equal(2, _node.State.LastGood);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Revision_SandboxImageIsGone_StopsNothingAndNamesIt(bool isInSettings)
    {
        await _node.AfterFirstRevisionAsync();
        var before = Containers;
        _node.Node.Cri.Settings = new ReportedRuntimeConfig { SandboxImage = isInSettings ? Pause : null };
        _node.Node.Cri.ImageOfSandboxes = isInSettings ? null : Pause;
        _node.Node.AbsentImages.Add(Pause);

        await _node.RollOutAsync(Changes["scheduler"]);

        Assert.Equal((2, Pause), (_node.State.Failed, _node.State.MissingImage));
        Assert.Equal(before, Containers);
    }

    [Fact]
    public async Task Revision_ImageOfAnEarlierRevisionWasCollected_StopsNothingAndNamesIt()
    {
        await _node.AfterFirstRevisionAsync();
        await _node.RollOutAsync(Changes["scheduler"]);
        var before = Containers;
        var image = PodStartRequirements.Read(_node.Node.Running("kube-scheduler")!.Manifest).Images[0];
        _node.Node.AbsentImages.Add(image);

        await _node.RollOutAsync(Simulation.Next(Changes["scheduler"], spec => Scheduler(spec, "3")));

        Assert.Equal((3, image), (_node.State.Failed, _node.State.MissingImage));
        Assert.Equal(before, Containers);
    }

    [Fact]
    public async Task Revision_HostPathOfTheSchedulerIsMissing_TheSchedulerRunsOn()
    {
        await _node.AfterFirstRevisionAsync();
        var before = Containers;
        _node.Node.AbsentPaths.Add("/etc/missing");
        ExtraVolume volume = new()
        {
            Name = "policy",
            HostPath = "/etc/missing",
            MountPath = "/policy",
            PathType = "File",
        };

        await _node.RollOutAsync(Next(spec => spec with { Scheduler = spec.Scheduler with { ExtraVolumes = [volume] } }));

        Assert.Contains("/etc/missing (File)", _node.State.FailureReason, StringComparison.Ordinal);
        Assert.Equal(before, Containers);

        _node.Node.AbsentPaths.Clear();
        _node.Api.Target(2, retry: 1);
        await _node.ConvergeAsync();
        Assert.Equal(2, _node.State.LastGood);
    }

    [Fact]
    public async Task Revision_InterfaceOfTheVirtualAddressIsMissing_FailsBeforeItsSettingsAreWritten()
    {
        await _node.AfterFirstRevisionAsync();
        var steps = _node.Steps.Count;

        await _node.RollOutAsync(
            Next(spec =>
                spec with
                {
                    VirtualIP = new() { Address = "10.0.0.10", Interface = "eth9" },
                }
            )
        );

        Assert.Equal(
            ["fall back from revision 2: spec.virtualIP does not fit this node: this machine has no interface eth9"],
            _node.Steps.Skip(steps)
        );
    }

    [Theory]
    [InlineData(true, 2)]
    [InlineData(false, 1)]
    public async Task Revision_AddsAVirtualAddress_IsCommittedOnlyIfTheApiAnswersThere(bool answers, long expected)
    {
        await _node.AfterFirstRevisionAsync();
        if (answers)
            _node.Network.Served.Add("10.0.0.10");

        await _node.RollOutAsync(Next(spec => spec with { VirtualIP = new() { Address = "10.0.0.10" } }));

        Assert.Equal(expected, _node.State.LastGood);
    }

    private static Revision Next(Func<ControlPlaneSpec, ControlPlaneSpec> change) => Simulation.Next(Simulation.First, change);

    private static ControlPlaneSpec Scheduler(ControlPlaneSpec spec, string verbosity) =>
        spec with
        {
            Scheduler = spec.Scheduler with { ExtraArgs = new Dictionary<string, string> { ["v"] = verbosity } },
        };

    private static ControlPlaneSpec Kubelet(ControlPlaneSpec spec, string configuration) =>
        spec with
        {
            Kubelet = new() { Configuration = JsonNode.Parse(configuration)!.AsObject() },
        };

    /// <summary>Fills the node with other pods, so that <paramref name="free"/> is left beside the first revision's.</summary>
    private void Leave(ResourceAmounts free)
    {
        var own = _node.Node.Alive.Aggregate(free, (sum, pod) => sum.Plus(ResourceAmounts.OfManifest(pod.Manifest)));
        _node.Room = () => new NodeCapacity(new(4000, 8000 * Mi, 110), own);
    }
}
