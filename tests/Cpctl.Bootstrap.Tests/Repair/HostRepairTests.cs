using Cpctl.Bootstrap.Members;
using Cpctl.Bootstrap.Repair;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Host;
using Cpctl.NodeLocal.Kubelets;
using Cpctl.NodeLocal.Tests;
using Cpctl.NodeLocal.Tests.Host;

namespace Cpctl.Bootstrap.Tests.Repair;

[Trait("Category", "Unit")]
public sealed class HostRepairTests : IDisposable
{
    private readonly TemporaryNode _node = new();
    private readonly FakeHost _host = new() { HasSystemd = true };
    private readonly List<string> _commands = [];
    private readonly HashSet<string> _active = new(StringComparer.Ordinal);
    private string? _refusal;

    public HostRepairTests() => new NodeIdentity("w1", "10.0.0.1", NodeRole.Worker, Guid.Empty, "10.0.0.9:6443").Save(Paths);

    private NodePaths Paths => _node.Paths;

    public void Dispose() => _node.Dispose();

    [Fact]
    public async Task Node_OfTheFirstRelease_GetsEveryUnitKeepsItsKubeletAndIsThenLeftAlone()
    {
        TemporaryNode.Write(Paths.KubeletDropInFile, "[Service]\nExecStart=\nExecStart=/opt/bin/kubelet $CPCTL_KUBELET_ARGS\n");

        Assert.Empty(await RepairAsync());

        Assert.Contains(HostSystemdUnits.Repair, _active);
        Assert.Contains("CPCTL_KUBELET=/opt/bin/kubelet;", Read(Paths.KubeletDropInFile), StringComparison.Ordinal);
        _commands.Clear();
        Assert.Empty(await RepairAsync());
        Assert.Equal(["is-active"], _commands);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("")]
    [InlineData("garbage")]
    public async Task EachUnitAndTheGuard_Damaged_IsRestored(string? damage)
    {
        await RepairAsync();

        // A kubelet.service that is not empty and not cpctl's counts as the machine's own.
        var files = KubeletUnits.Present(Paths).Where(file => damage != "garbage" || Path.GetFileName(file) != KubeletUnits.Kubelet);
        foreach (var file in files.Append(Paths.KubeletGuardFile))
        {
            var before = Read(file);
            File.Delete(file);
            if (damage is not null)
                TemporaryNode.Write(file, damage);

            Assert.Empty(await RepairAsync());
            Assert.Equal(before, Read(file));
        }
    }

    [Theory]
    [InlineData("nothing", true)]
    [InlineData("agent", false)]
    [InlineData("command", false)]
    [InlineData("recovery", false)]
    [InlineData("restore", false)]
    [InlineData("left", false)]
    public async Task AgentsFiles_AreRepairedOnlyIfNobodyElseIsInCharge(string other, bool isRepaired)
    {
        TemporaryNode.Write(Paths.AgentStateFile, "");
        using var agent = other == "agent" ? FileLock.TryAcquire(Paths.AgentLock) : null;
        using var command = other == "command" ? NodeOperationLock.Take(Paths) : null;
        var recovery = new RecoveryFiles(Paths);
        var marker = other switch
        {
            "recovery" => recovery.Record,
            "restore" => recovery.InPlaceRecord,
            "left" => Paths.LeftMarker,
            _ => null,
        };
        if (marker is not null)
            TemporaryNode.Write(marker);

        Assert.Empty(await RepairAsync());

        Assert.Equal(isRepaired, Read(Paths.AgentStateFile) != "");
        Assert.Equal(other is "command" or "left", _commands.Count == 0);
    }

    [Theory]
    [InlineData(25, true, false)]
    [InlineData(25, false, true)]
    [InlineData(1, true, true)]
    [InlineData(1, true, false, NodeRole.Worker)]
    public async Task Recovery_CutOffAfterTheDataWasReplaced_IsForgottenAfterADayIfTheAgentRuns(
        int hours,
        bool agentRuns,
        bool isKept,
        NodeRole role = NodeRole.ControlPlane
    )
    {
        (NodeIdentity.TryLoad(Paths)! with { Role = role }).Save(Paths);
        var recovery = new RecoveryFiles(Paths);
        TemporaryNode.Write(recovery.InPlaceRecord);
        TemporaryNode.Write(recovery.Rebuilt);
        File.SetLastWriteTimeUtc(recovery.Rebuilt, File.GetLastWriteTimeUtc(recovery.Rebuilt).AddHours(-hours));
        using var agent = agentRuns ? FileLock.TryAcquire(Paths.AgentLock) : null;

        Assert.Empty(await RepairAsync());

        Assert.Equal(isKept, Directory.Exists(Paths.RecoveryDirectory));
    }

    [Fact]
    public async Task Machine_AfterAReset_IsLeftAlone()
    {
        File.Delete(Paths.NodeIdentityFile);

        Assert.Empty(await RepairAsync());

        Assert.Empty(Directory.GetFiles(Paths.Root, "*", SearchOption.AllDirectories));
    }

    [Fact]
    public async Task Systemd_Refuses_TheReportHasItsWords()
    {
        _refusal = "Access denied";

        await RepairAsync();

        Assert.Equal("systemctl daemon-reload failed: Access denied", Read(Paths.RepairReportFile));
    }

    private static string Read(string file) => File.ReadAllText(file);

    private Task<IReadOnlyList<string>> RepairAsync() =>
        new HostRepair(
            new NodeServices(TimeProvider.System, _host, Paths),
            new KubeletServiceControl(_host, Paths) { Systemctl = (arguments, _) => Task.FromResult(Systemctl(arguments)) },
            _ => { }
        ).RunAsync(TestContext.Current.CancellationToken);

    private ProgramRunResult Systemctl(IReadOnlyList<string> arguments)
    {
        _commands.Add(arguments[0]);
        var wants = Directory.CreateDirectory(KubeletUnits.FileOf(Paths, "multi-user.target.wants")).FullName;
        foreach (var unit in arguments.Skip(1))
        {
            if (arguments[0] == "enable")
                File.CreateSymbolicLink(Path.Combine(wants, unit), KubeletUnits.FileOf(Paths, unit));
            else if (arguments[0] == "start")
                _active.Add(unit);
        }

        var states = arguments.Skip(1).Select(unit => _active.Contains(unit) ? "active\n" : "inactive\n");
        return new(_refusal is null ? 0 : 1, string.Concat(states), _refusal ?? "");
    }
}
