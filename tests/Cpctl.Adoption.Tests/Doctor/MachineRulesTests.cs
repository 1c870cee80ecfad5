using Cpctl.Adoption.Doctor;
using Cpctl.Api.Contract.Checks;

namespace Cpctl.Adoption.Tests.Doctor;

/// <summary>What `cpctl doctor` makes of the answers of other machines.</summary>
[Trait("Category", "Unit")]
public sealed class MachineRulesTests
{
    [Fact]
    public void OtherMachine_ItsFinding_ChoosesNoRemedy()
    {
        var reported = Assert.Single(MachineRules.OfOthers([("w9", new([Finding.Error("full", "Run `rm`.")]))]));

        Assert.Equal(("w9: full", "`cpctl doctor --machine --node NAME` shows the remedy."), (reported.What, reported.Remedy));
    }

    [Fact]
    public void OtherMachines_NotExamined_AreNoticesThatKeepTheExitCode()
    {
        var found = MachineRules
            .OfOthers([("w7", new([DoctorCheck.Unchecked("slow")])), ("w8", new(null, "w8: no image")), ("w9", new(null, "w9: older"))])
            .ToList();

        Assert.Equal([Severity.Notice, Severity.Notice], found.Select(one => one.Severity));
        Assert.Equal("host", found[1].Check);
        Assert.Matches("w8.*w9 .w8: no image", found[1].What);
    }
}
