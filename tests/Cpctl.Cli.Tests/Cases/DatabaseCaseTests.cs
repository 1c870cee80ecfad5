using System.Text.Json.Nodes;
using Cpctl.Etcd.Database;
using Cpctl.Etcd.Restoration;
using Cpctl.NodeLocal.Tests;

namespace Cpctl.Cli.Tests.Cases;

/// <summary>Databases that etcd or a person left behind.</summary>
[Trait("Category", "Unit")]
public sealed class DatabaseCaseTests : IDisposable
{
    private readonly TemporaryNode _node = new();

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData("table")]
    [InlineData("json")]
    [InlineData("yaml")]
    public async Task Inspect_KeysThatDriveATerminal_AreEscaped(string format)
    {
        var run = await InspectAsync("escapes.db", "-o", format);

        Assert.DoesNotContain(run.Output, c =>
            (char.IsControl(c) && c != '\n') || char.GetUnicodeCategory(c) == System.Globalization.UnicodeCategory.Format
        );
        Assert.DoesNotContain(run.Output.Split('\n'), line => line.StartsWith("bundle: good", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("bucket-key-has-another-name.db", 1, "DAMAGED", "bucket \"key\" is missing")]
    [InlineData("compacted-beyond-the-last-write.db", 0, "note: it was compacted at revision")]
    [InlineData("revision-at-the-end.db", 0, "a restore refuses it")]
    public async Task Inspect_UnusualDatabase_SaysWhatIsWrongAndFailsOnlyForDamage(string database, int code, params string[] said)
    {
        var run = await InspectAsync(database);

        run.AssertOutput(code, said);
    }

    [Fact]
    public async Task Inspect_OneMetaPageTorn_IsReadableWithANote()
    {
        var run = await InspectAsync("first-meta-torn.db", "-o", "json");

        Assert.Equal(0, run.ExitCode);
        var json = JsonNode.Parse(run.Output)!;
        Assert.Equal(("853b9c28", true), ((string?)json["hash"], (bool)json["intact"]!));
        Assert.Contains("meta pages", (string?)Assert.Single(json["notes"]!.AsArray()), StringComparison.Ordinal);
    }

    [Fact]
    public void Restore_OneMetaPageTorn_GivesEveryKey()
    {
        using var torn = new FileByteSource(CaseFiles.PathOf("databases/first-meta-torn.db"));

        var content = Restore(torn);

        Assert.True(content.Keys > 0);
        Assert.Equal(SnapshotFileInspector.ReadDatabase(torn, TestContext.Current.CancellationToken).Keys, content.Keys);
    }

    [Theory]
    [InlineData("revision-at-the-end.db", "can't be raised")]
    [InlineData("bucket-key-has-another-name.db", "bucket \"key\" is missing")]
    public void Restore_OfWhatCantBe_IsRefusedAndLeavesNothing(string database, string reason)
    {
        using var source = new FileByteSource(CaseFiles.PathOf($"databases/{database}"));

        Assert.Contains(reason, Assert.Throws<InvalidDataException>(() => Restore(source)).Message, StringComparison.Ordinal);
        Assert.False(Directory.Exists(_node.Paths.EtcdDataDirectory));
    }

    private RestoredDbSummary Restore(FileByteSource source)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(_node.Paths.EtcdDataDirectory)!);
        var member = new RestoredMember("cp1", "https://10.0.0.1:2380", "token");
        return RestoredDirBuilder.Build(
            source,
            _node.Paths.EtcdDataDirectory,
            member,
            new RevisionBump(RestoredDirBuilder.Bump),
            (_, _) => RestoreKeyAction.Keep,
            TestContext.Current.CancellationToken
        );
    }

    private Task<CommandRun> InspectAsync(string database, params string[] more) =>
        CommandRun.OfAsync(_node, ["backup", "inspect", CaseFiles.PathOf($"databases/{database}"), .. more]);
}
