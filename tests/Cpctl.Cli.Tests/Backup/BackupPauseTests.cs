using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cli.Backup;
using Cpctl.Cli.Tests.Rollout;

namespace Cpctl.Cli.Tests.Backup;

[Trait("Category", "Unit")]
public sealed class BackupPauseTests : IDisposable
{
    private readonly SimulatedRollout _simulation = new();

    public void Dispose() => _simulation.Dispose();

    [Theory]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task Set_Paused_IsAsAsked(bool before, bool asked)
    {
        Put(before);

        Assert.Equal(0, await SetAsync(asked));

        Assert.Equal(asked, PauseAnnotation.IsBackupPaused(_simulation.ControlPlane));
        Assert.Equal(before == asked ? 0 : 1, _simulation.Api.Writes.Count);
    }

    [Fact]
    public async Task Set_DryRun_WritesNothingAndNamesThePlace()
    {
        Put(paused: true);

        await SetAsync(paused: false, dryRun: true);

        Assert.Empty(_simulation.Api.Writes);
        Assert.Contains("/srv/backups", _simulation.Output.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Set_NoBackupsConfigured_IsBadInput()
    {
        _simulation.Put("AsExpected", "False", "", latest: 1);

        Assert.Equal(ExitCode.BadInput, (await Assert.ThrowsAsync<CpctlException>(() => SetAsync(paused: false))).Code);
    }

    private void Put(bool paused) =>
        _simulation.Api.Put(
            ResourceTypes.ControlPlanes,
            new ControlPlane
            {
                Metadata = new ObjectMeta { Name = ControlPlane.OnlyName },
                Spec = new ControlPlaneSpec
                {
                    Version = "v1.30.0",
                    Backup = new BackupSpec
                    {
                        Paused = paused,
                        Destination = new BackupDestination { Directory = "/srv/backups" },
                    },
                },
            }
        );

    private Task<int> SetAsync(bool paused, bool dryRun = false) =>
        new BackupPauseHandler(_simulation.Api, _simulation.Console).SetAsync(paused, dryRun, TestContext.Current.CancellationToken);
}
