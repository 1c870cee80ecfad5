using Cpctl.Api.Contract.Resources;
using Cpctl.Machines.Configuration;
using Cpctl.Machines.Service;
using Cpctl.NodeLocal;
using Cpctl.TestSupport;
using static Cpctl.Api.Contract.Status.MachinePhases;
using static Cpctl.TestSupport.MachineSpecs;

namespace Cpctl.Machines.Tests.Service;

[Trait("Category", "Unit")]
public sealed class MachineServiceTests : IDisposable
{
    private const string OfEachKind = """
        sysctls: {vm.max_map_count: "262144"}
        files:
        - {path: /etc/motd, content: pool}
        - {path: /etc/resolv.conf, content: nameserver pool}
        - {path: /etc/shipper/token, secret: {name: shipper, key: token}, restart: [shipper.service]}
        units: [{name: shipper.service, content: "[Service]"}]
        containerd: {sandboxImage: "example.org/pause:1"}
        """;

    private const string WithReboot = "files: [{path: /etc/motd, content: pool, reboot: true}]";

    private const string Staged = "v1.20.2-20300101T000000Z";

    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private readonly TestMachine _machine = new();

    public void Dispose() => _machine.Dispose();

    [Fact]
    public async Task Release_ConfiguredMachine_IsAsItWasAndItsKubeletIsNotStarted()
    {
        var before = _machine.Everything;
        var dropIn = OfEachKind.Replace("units: [", "units: [{name: kubelet.service, dropIns: {a.conf: x}}, ", StringComparison.Ordinal);
        await _machine.GiveAsync(ConfigurationOf(dropIn, package: "1.20.1"));
        Assert.Equal(Applied, await _machine.ConfirmAsync());
        _machine.Restarts.Clear();
        _machine.Write("/etc/shipper/.token.0a1b2c3d.tmp", "left by a power cut");

        Assert.Null(await _machine.ReleaseAsync());
        Assert.Null(await _machine.ReleaseAsync());

        Assert.Equal(before, _machine.Everything);
        Assert.Equal([Systemd.Containerd], _machine.Restarts);
        Assert.Equal(Password, _machine.Read("/var/lib/cpctl/machine/replaced/etc/shipper/token"));
    }

    [Fact]
    public async Task StagedKubelet_FailsAndIsRetried_IsUndoneAndThenOutlastsALaterFailure()
    {
        _machine.Write(StagedKubelet.Installed, "old");
        _machine.Write(StagedKubelet.PathOf(Staged), "new");

        Assert.Equal(Verifying, await _machine.GiveAsync(MachineConfiguration.Of(new(), null, [], Staged)));
        Assert.Equal("new", _machine.Read(StagedKubelet.Installed));
        Assert.Equal(Failed, await _machine.WaitAsync(TestMachine.VerifyTimeout));
        Assert.Equal("old", _machine.Read(StagedKubelet.Installed));
        Assert.Equal([Systemd.Kubelet, Systemd.Kubelet], _machine.Restarts);

        await _machine.GiveAsync(MachineConfiguration.Of(new(), null, ["retry"], Staged));
        Assert.Equal(Applied, await _machine.ConfirmAsync());
        await _machine.WaitAsync(Minute);
        await _machine.GiveAsync(ConfigurationOf("files: [{path: /etc/motd, content: pool}]"));

        Assert.Equal(Failed, await _machine.WaitAsync(TestMachine.VerifyTimeout));
        Assert.Equal("new", _machine.Read(StagedKubelet.Installed));
    }

    [Fact]
    public async Task StagedKubelet_OnlyThatOfAnotherRunIsThere_NothingChanges()
    {
        _machine.Write(StagedKubelet.Installed, "old");
        _machine.Write(StagedKubelet.PathOf("v1.20.2-20300102T000000Z"), "new");

        Assert.Equal(Applied, await _machine.GiveAsync(MachineConfiguration.Of(new(), null, [], Staged)));
        await _machine.WaitAsync(Minute);

        Assert.Equal("old", _machine.Read(StagedKubelet.Installed));
        Assert.Empty(_machine.Restarts);
    }

    [Fact]
    public async Task Release_FileThatTakesEffectAtBoot_AsksForARebootAndDoesNone()
    {
        await _machine.GiveAsync(ConfigurationOf(WithReboot));
        _machine.Boot();
        await _machine.WaitAsync(TimeSpan.Zero);

        Assert.StartsWith("Reboot the machine", await _machine.ReleaseAsync(), StringComparison.Ordinal);
        Assert.Equal(("own", 1), (_machine.Read("/etc/motd"), _machine.Reboots));
    }

    [Fact]
    public async Task Configuration_ConfirmedAndThenWithdrawn_LeavesTheMachineAsItWas()
    {
        var before = _machine.Everything;

        Assert.Equal(Verifying, await _machine.GiveAsync(ConfigurationOf(OfEachKind, package: "1.20.2")));
        Assert.Equal(Applied, await _machine.ConfirmAsync());

        Assert.Equal(("pool", "262144\n"), (_machine.Read("/etc/motd"), _machine.Read("/proc/sys/vm/max_map_count")));
        Assert.Equal("nameserver own", _machine.Read("/etc/real-resolv.conf"));
        Assert.Equal(Password, _machine.Read("/etc/shipper/token"));
        Assert.Equal(FileModes.Secret, File.GetUnixFileMode(_machine.Paths.At("/etc/shipper/token")));
        Assert.Equal(("1.20.2-1.1", true), _machine.Kubelet);
        Assert.Equal([Systemd.Containerd, Systemd.Kubelet, "shipper.service"], _machine.Restarts);

        await _machine.GiveAsync(new());
        Assert.Equal(Applied, await _machine.ConfirmAsync());

        // The package is the machine's again, and is not downgraded.
        Assert.Equal(before.Replace("1.20.1", "1.20.2", StringComparison.Ordinal), _machine.Everything);
        Assert.Equal(0, _machine.Reboots);
    }

    [Fact]
    public async Task Configuration_NotConfirmed_IsUndoneWhereverTheServiceIsKilled()
    {
        var before = _machine.Everything;
        var configured = await TryAsync(_machine);

        for (var program = 1; program <= _machine.Programs; program++)
        {
            using var killed = new TestMachine { KillAfter = program };
            Assert.Equal(configured, await TryAsync(killed));
        }

        async Task<string> TryAsync(TestMachine machine)
        {
            Assert.Equal(Verifying, await machine.GiveAsync(ConfigurationOf(OfEachKind, package: "1.20.2")));
            var everything = machine.Everything;
            Assert.Contains(Systemd.Containerd, machine.Restarts);
            machine.Restarts.Clear();

            Assert.Equal(Failed, await machine.WaitAsync(TestMachine.VerifyTimeout));

            Assert.Equal(before, machine.Everything);
            Assert.Equal([Systemd.Containerd, Systemd.Kubelet], machine.Restarts.Distinct().Order());
            return everything;
        }
    }

    [Theory]
    [InlineData("sysctls: {vm.misspelt: '1'}", null, "the kernel has no parameter vm.misspelt")]
    [InlineData("containerd: {config: 'root = 7'}", null, "containerd.service does not start")]
    [InlineData("units: [{name: missing.service, state: Running}]", null, "missing.service does not start")]
    [InlineData("files: [{path: /etc/motd, content: bad}, {path: /etc/containerd, content: a}]", null, "is a directory")]
    [InlineData("timeServers: [ntp.example.org]", null, "the machine has neither")]
    [InlineData("{}", "1.20.3", "no package source of the machine has kubelet 1.20.3")]
    public async Task Configuration_ThatTheMachineDoesNotTake_GivesWayToTheLastGoodOne(string bad, string? package, string reason)
    {
        _machine.Fails = unit =>
            unit == Systemd.Containerd && _machine.Read(ContainerdConfig.Path)!.Contains('7', StringComparison.Ordinal);
        await _machine.GiveAsync(ConfigurationOf(OfEachKind));
        await _machine.ConfirmAsync();
        var good = _machine.Everything;

        Assert.Equal(Failed, await _machine.GiveAsync(ConfigurationOf(bad, package)));

        Assert.Contains(reason, _machine.Status.Message, StringComparison.Ordinal);
        Assert.Equal(good, _machine.Everything);
        Assert.Equal(Failed, await _machine.WaitAsync(TimeSpan.FromHours(1)));
        Assert.Empty(_machine.Status.Drift);

        // Taking the change back needs no trial.
        Assert.Equal(Applied, await _machine.GiveAsync(ConfigurationOf(OfEachKind)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Drift_IsCorrectedOrReported_WithoutContentAndWithoutAReboot(bool corrects)
    {
        var configuration = ConfigurationOf("files: [{path: /etc/token, secret: {name: shipper, key: token}, reboot: true}]");
        await _machine.GiveAsync(configuration with { CorrectsDrift = corrects });
        Assert.DoesNotContain(Convert.ToBase64String(configuration.Secrets["/etc/token"]), Ledger(), StringComparison.Ordinal);
        await _machine.AskAsync(_machine.Request with { Reboot = "r1" });
        await _machine.ConfirmAsync();

        _machine.Write("/etc/token", "by hand");
        Assert.Equal(Applied, await _machine.WaitAsync(Minute));

        Assert.Equal(corrects ? Password : "by hand", _machine.Read("/etc/token"));
        Assert.Equal(corrects ? "by hand" : null, _machine.Read("/var/lib/cpctl/machine/replaced/etc/token"));
        Assert.EndsWith(
            "/etc/token has other content",
            corrects ? _machine.Status.Corrected : _machine.Status.Drift.Single(),
            StringComparison.Ordinal
        );
        Assert.DoesNotContain(_machine.Log, line => line.Contains(Password, StringComparison.Ordinal));
        Assert.Equal(1, _machine.Reboots);

        await _machine.GiveAsync(new());
        Assert.DoesNotContain(Convert.ToBase64String(configuration.Secrets["/etc/token"]), Ledger(), StringComparison.Ordinal);

        string? Ledger() => _machine.Read("/var/lib/cpctl/machine/ledger.json");
    }

    [Theory]
    [InlineData(WithReboot)]
    [InlineData("containerd: {cgroupDriver: systemd}")]
    public async Task Configuration_ThatNeedsAReboot_WaitsForItAndIsThenVerified(string spec)
    {
        Assert.Equal(RebootRequired, await _machine.GiveAsync(ConfigurationOf(spec)));
        await _machine.ConfirmAsync();
        Assert.Equal((RebootRequired, 0), (await _machine.WaitAsync(TimeSpan.FromDays(1)), _machine.Reboots));

        Assert.Equal(Verifying, await _machine.AskAsync(_machine.Request with { Reboot = "r1" }));
        Assert.Equal(Applied, await _machine.ConfirmAsync());

        Assert.Equal(("r1", 1), (_machine.Status.Rebooted, _machine.Reboots));
    }

    [Fact]
    public async Task Configuration_ThatCutsTheNodeOffBeforeItsReboot_IsUndoneWithoutOne()
    {
        await _machine.GiveAsync(ConfigurationOf(WithReboot));

        Assert.Equal(Failed, await _machine.WaitAsync(TestMachine.VerifyTimeout));

        Assert.Equal(("own", 0), (_machine.Read("/etc/motd"), _machine.Reboots));
    }

    [Fact]
    public async Task Configuration_WithdrawnBeforeItsReboot_NeedsNone()
    {
        await _machine.GiveAsync(ConfigurationOf(WithReboot));

        Assert.Equal(Verifying, await _machine.GiveAsync(new()));
    }

    [Fact]
    public async Task Configuration_ThatFailsAfterItsReboot_IsLeftByOneMore_EvenIfEveryBootRewritesTheFile()
    {
        await _machine.GiveAsync(ConfigurationOf(WithReboot));
        await _machine.AskAsync(_machine.Request with { Reboot = "r1" });
        await _machine.ConfirmAsync();
        await _machine.GiveAsync(ConfigurationOf("files: [{path: /etc/motd, content: bad, reboot: true}]"));
        await _machine.AskAsync(_machine.Request with { Reboot = "r2" });
        _machine.AtBoot = () => _machine.Write("/etc/motd", "cloud-init");

        Assert.Equal(Failed, await _machine.WaitAsync(TestMachine.VerifyTimeout));

        Assert.Equal(("pool", 3), (_machine.Read("/etc/motd"), _machine.Reboots));
    }

    [Fact]
    public async Task Configuration_UnderWhichTheMachineCrashes_IsUndone()
    {
        await _machine.GiveAsync(ConfigurationOf(OfEachKind));

        _machine.Boot();

        Assert.Equal(Failed, await _machine.ConfirmAsync());
        Assert.Equal(("the machine restarted unexpectedly", 1), (_machine.Status.Message, _machine.Reboots));
        Assert.False(_machine.Runs("shipper.service"));
    }
}
