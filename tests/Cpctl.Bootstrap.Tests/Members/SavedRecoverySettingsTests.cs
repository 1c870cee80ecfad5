using Cpctl.Api.Contract;
using Cpctl.Bootstrap.Members;
using Cpctl.NodeLocal.Tests;

namespace Cpctl.Bootstrap.Tests.Members;

[Trait("Category", "Unit")]
public sealed class SavedRecoverySettingsTests : IDisposable
{
    private readonly TemporaryNode _node = new();

    public void Dispose() => _node.Dispose();

    [Fact]
    public void Save_Record_IsReadAsItWas()
    {
        var record = new SavedRecoverySettings(
            "token",
            4,
            ["cp2"],
            [new OtherEtcdVoter("cp2", ["https://cp2:2379"], ["https://cp2:2380"])],
            DateTimeOffset.UnixEpoch
        )
        {
            PausesBackups = true,
        };

        record.Save(_node.Paths);

        Assert.Equivalent(record, SavedRecoverySettings.TryLoad(_node.Paths), strict: true);
    }

    [Fact]
    public void TryLoad_OfAReleaseBefore_KnowsWhereOthersAreAsked()
    {
        TemporaryNode.Write(
            new RecoveryFiles(_node.Paths).Record,
            """{"token":"t","knownEpoch":1,"absentAreOff":["cp2"],"others":["https://cp2:2379"],"begunAt":"2026-01-01T00:00:00+00:00"}"""
        );

        Assert.Equal(["https://cp2:2379"], Assert.Single(SavedRecoverySettings.TryLoad(_node.Paths)!.Others).ClientUrls);
    }

    [Theory]
    [InlineData("")]
    [InlineData("null")]
    [InlineData("{\"token\":")]
    [InlineData("{\"token\":\"t\"}")]
    [InlineData("{\"token\":\"t\",\"token\":\"t\"}")]
    [InlineData("{\"token\":5,\"knownEpoch\":2,\"others\":[],\"begunAt\":\"2026-01-01T00:00:00Z\"}")]
    public void TryLoad_DamagedRecord_IsRefusedByName(string content)
    {
        var file = TemporaryNode.Write(new RecoveryFiles(_node.Paths).Record, content);

        var refusal = Assert.Throws<CpctlException>(() => SavedRecoverySettings.TryLoad(_node.Paths));

        Assert.Equal(ExitCode.Refused, refusal.Code);
        Assert.Contains(file, refusal.What, StringComparison.Ordinal);
    }
}
