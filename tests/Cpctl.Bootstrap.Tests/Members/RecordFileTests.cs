using Cpctl.Api.Contract;
using Cpctl.Bootstrap.Members;
using Cpctl.NodeLocal.Tests;

namespace Cpctl.Bootstrap.Tests.Members;

[Trait("Category", "Unit")]
public sealed class RecordFileTests : IDisposable
{
    private readonly TemporaryNode _node = new();

    public void Dispose() => _node.Dispose();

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
