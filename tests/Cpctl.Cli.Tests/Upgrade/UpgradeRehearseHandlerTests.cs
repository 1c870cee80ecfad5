using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cli.Upgrade;

namespace Cpctl.Cli.Tests.Upgrade;

[Trait("Category", "Unit")]
public sealed class UpgradeRehearseHandlerTests
{
    [Theory]
    [InlineData("v1.33.4", "v1.34.3", null)]
    [InlineData("v1.33.4", "v1.33.2", null)]
    [InlineData(null, "v1.34.3", null)]
    [InlineData("v1.33.4", "v1.35.0", "can't skip from v1.33.4 to v1.35.0")]
    [InlineData("v1.33.4", "v1.32.9", "can't go back from v1.33.4 to v1.32.9")]
    [InlineData("v1.33.4", "v2.0.0", "v2.0.0 is not supported")]
    public void CheckStep_RefusesWhatNoSpecMayStepTo(string? from, string version, string? refusal)
    {
        var error = Record.Exception(() => UpgradeRehearseHandler.CheckStep(from, version));

        Assert.Equal(refusal, error is null ? null : Assert.IsType<CpctlException>(error).What.Split(": ", 2)[1]);
    }

    [Fact]
    public void RefusalWarning_NamesTheFieldThatValidationRefuses()
    {
        var spec = new ControlPlaneSpec { Version = "v1.34.3" };
        Assert.Null(UpgradeRehearseHandler.RefusalWarning(spec));

        spec.Scheduler.ExtraArgs = new Dictionary<string, string>(StringComparer.Ordinal) { ["feature-gates"] = "Gone=true" };

        Assert.StartsWith(
            "warning: the upgrade to v1.34.3 would be refused: spec.scheduler.extraArgs",
            UpgradeRehearseHandler.RefusalWarning(spec),
            StringComparison.Ordinal
        );
    }
}
