using Cpctl.Machines.Configuration;
using Cpctl.Machines.Service;
using Cpctl.NodeLocal;
using Cpctl.TestSupport;
using static Cpctl.TestSupport.MachineSpecs;

namespace Cpctl.Machines.Tests.Service;

[Trait("Category", "Unit")]
public sealed class MachineServiceStateStoreTests : IDisposable
{
    private readonly TestMachine _machine = new();

    private NodePaths Paths => _machine.Paths;

    public void Dispose() => _machine.Dispose();

    [Theory]
    [InlineData("x", true)]
    [InlineData("", true)]
    [InlineData("x", false)]
    public async Task State_DamagedAfterAReboot_NeitherRepeatsItNorRefusesTheNext(string content, bool hasSpare)
    {
        await AskToRebootAsync("first");
        AtomicFile.Write(Paths.MachineStateFile, content, FileModes.Secret);
        if (!hasSpare)
            File.Delete(Paths.SparesOf(Paths.MachineStateFile).MachineStateFile);
        _machine.Boot();

        await AskToRebootAsync("first");
        Assert.Equal(2, _machine.Reboots);
        Assert.Equal(hasSpare ? "first" : null, _machine.Status.Rebooted);
        Assert.Equal(!hasSpare, _machine.Status.Message?.Contains("--cancel", StringComparison.Ordinal) == true);
        Assert.Single(Directory.GetFiles(Paths.ArchiveDirectory));

        await AskToRebootAsync("second");
        Assert.Equal((3, "second"), (_machine.Reboots, _machine.Status.Rebooted));
    }

    [Fact]
    public async Task LedgerAndRequest_Damaged_KeepTheConfigurationAndWhatTheMachineHadBefore()
    {
        var before = _machine.Everything;
        var configuration = ConfigurationOf("""sysctls: {vm.max_map_count: "262144"}""");
        await _machine.GiveAsync(configuration);
        await _machine.ConfirmAsync();
        AtomicFile.Write(Paths.MachineLedgerFile, "x", FileModes.Secret);
        AtomicFile.Write(Paths.MachineRequestFile, "x", FileModes.Secret);
        _machine.Boot();

        var request = MachineServiceStateStore.Request(Paths, new FileRepair(Paths, _machine.Time, _machine.Log.Add));
        Assert.Equal((configuration.Id, null), (request?.Configuration.Id, request?.Reboot));

        await _machine.GiveAsync(new());
        await _machine.ConfirmAsync();
        Assert.Equal(before, _machine.Everything);
    }

    private async Task AskToRebootAsync(string id)
    {
        var request = _machine.Request with { Reboot = id };
        MachineJson.Save(Paths.MachineRequestFile, request, MachineJson.Default.MachineServiceRequest);
        await _machine.AskAsync(request);
    }
}
