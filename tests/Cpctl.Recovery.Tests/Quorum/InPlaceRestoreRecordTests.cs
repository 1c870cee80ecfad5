using Cpctl.NodeLocal.Tests;
using Cpctl.Recovery.InPlace;
using Cpctl.Recovery.Quorum;

namespace Cpctl.Recovery.Tests.Quorum;

[Trait("Category", "Unit")]
public sealed class InPlaceRestoreRecordTests : IDisposable
{
    private readonly TemporaryNode _node = new();

    public void Dispose() => _node.Dispose();

    [Fact]
    public void Save_Record_IsReadAsItWas()
    {
        Assert.Null(InPlaceRestoreRecord.TryLoad(_node.Paths));
        var record = new InPlaceRestoreRecord("the backup of yesterday", "token", 7, ["cp2", "cp3"], "12 keys", DateTimeOffset.UnixEpoch);

        record.Save(_node.Paths);

        Assert.Equivalent(record, InPlaceRestoreRecord.TryLoad(_node.Paths), strict: true);
    }

    [Fact]
    public void Save_PresentState_IsReadAsItWas()
    {
        var state = new RetainedKeyValues(
            12,
            new Dictionary<string, byte[]>(StringComparer.Ordinal) { ["/registry/minions/cp1"] = [0, 1, 255] }
        );
        var path = Path.Combine(_node.Paths.Root, "present.json");

        state.Save(path);

        Assert.Equivalent(state, RetainedKeyValues.Load(path), strict: true);
    }
}
