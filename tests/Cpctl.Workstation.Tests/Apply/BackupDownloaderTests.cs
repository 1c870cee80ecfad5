using System.Security.Cryptography;
using System.Text;
using Cpctl.Api.Contract;
using Cpctl.NodeLocal;
using Cpctl.Workstation.Apply;
using Cpctl.Workstation.Files;
using Cpctl.Workstation.Hosts;
using Cpctl.Workstation.OnNode;
using Cpctl.Workstation.Ssh;
using Cpctl.Workstation.Tests.Ssh;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Workstation.Tests.Apply;

/// <summary>Two hosts are shells of this machine, each with a backup directory of its own. Scripts replace ssh and sudo.</summary>
[Trait("Category", "Unit")]
public sealed class BackupDownloaderTests : IDisposable, IHostProgress
{
    private readonly DirectoryInfo _root = TemporaryFolder.Create();

    private string Folder => At("cluster.backups");

    private IEnumerable<string> Stored => Directory.GetFiles(Folder).Select(path => Path.GetFileName(path)).Order();

    public void Dispose() => _root.Delete(recursive: true);

    [Fact]
    public async Task Run_AgainAndAgain_KeepsTheNewestOfEachEtcdAndTheUsersFiles()
    {
        var beforeRestore = Make("cp1", 1, etcd: "aa");
        Assert.Equal(
            $"The newest backup was copied to this machine and verified: {Folder}/{beforeRestore.File}",
            await RunAsync(beforeRestore)
        );
        await File.WriteAllTextAsync(Path.Combine(Folder, "cpctl-mine.tar.age"), "mine", Cancellation);
        await RunAsync(Make("cp1", 2));
        var newest = Make("cp2", 3);
        await RunAsync(newest);

        Assert.Equal($"The newest backup is on this machine: {Folder}/{newest.File}", await RunAsync(newest));
        Assert.Equal(
            [beforeRestore.File!, $"{beforeRestore.File}.json", newest.File!, $"{newest.File}.json", "cpctl-mine.tar.age"],
            Stored
        );
        Assert.Equal(FileModes.Secret, File.GetUnixFileMode(Path.Combine(Folder, newest.File!)));
        Assert.Equal(Content(3), await File.ReadAllTextAsync(Path.Combine(Folder, newest.File!), Cancellation));
    }

    [Theory]
    [InlineData("")]
    [InlineData(".json")]
    public async Task Run_ANodesCopyIsDamaged_KeepsTheEarlierBundleUntilAnotherNodeHasIt(string suffix)
    {
        var (earlier, newest) = (Make("cp1", 1), Make("cp1", 2));
        await RunAsync(earlier);
        await File.WriteAllTextAsync(At($"cp1/backups/{newest.File}{suffix}"), "damaged", Cancellation);

        Assert.Matches("^The newest backup was not copied .*cp1: .* is damaged; cp2: .*No such file", await RunAsync(newest));
        Assert.Equal([earlier.File!, $"{earlier.File}.json"], Stored);

        await RunAsync(Make("cp2", 2));
        Assert.Equal([newest.File!, $"{newest.File}.json"], Stored);
    }

    [Fact]
    public async Task Run_TheFolderCantBeMade_IsANote()
    {
        await File.WriteAllTextAsync(Folder, "a file", Cancellation);

        Assert.StartsWith($"The newest backup was not copied to {Folder}: ", await RunAsync(Make("cp1", 1)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Run_TheNameIsAPath_WritesNothing()
    {
        Assert.Contains("not that of a bundle", await RunAsync(new("backups", "cpctl-/../x.tar", "")), StringComparison.Ordinal);
        Assert.False(Path.Exists(Folder));
    }

    [Fact]
    public async Task Run_WithoutABundle_SaysWhyOrNothing()
    {
        var time = new FakeTimeProvider { AutoAdvanceAmount = TimeSpan.FromMinutes(2) };

        Assert.Null(await AskAsync(() => null));
        Assert.EndsWith(
            ": none is scheduled.",
            await AskAsync(() => new("/srv", null, null, "none is scheduled")),
            StringComparison.Ordinal
        );
        Assert.Contains("has no backup yet", await AskAsync(() => new("/srv", null, null)), StringComparison.Ordinal);
        Assert.Contains(
            "no API",
            await AskAsync(() => throw new CpctlException(ExitCode.Unreachable, "no API", "down", "")),
            StringComparison.Ordinal
        );

        Task<string?> AskAsync(Func<NewestBackup?> answer) =>
            new BackupDownloader(Folder, time).RunAsync(_ => Task.FromResult(answer()), [], Cancellation);
    }

    void IHostProgress.Report(string host, string message) { }

    void IHostProgress.Rest(string host, string message) { }

    void IHostProgress.Fail(string host, string message) => Assert.Fail($"{host} must not fail over a backup: {message}");

    private static string Content(int number) => new((char)('0' + number), 200_000);

    private string At(string name) => Path.Combine(_root.FullName, name);

    private NewestBackup Make(string node, int number, string etcd = "bb")
    {
        var (name, hash) = (
            $"cpctl-2026010{number}T000000Z-cp1.tar.age",
            Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Content(number))))
        );
        var path = Path.Combine(Directory.CreateDirectory(At($"{node}/backups")).FullName, name);
        File.WriteAllText(path, Content(number));
        File.WriteAllText(
            $"{path}.json",
            $$"""
            {"file": "{{name}}", "sizeBytes": 200000, "sha256": "{{hash}}", "revision": {{number}}, "etcdClusterId": "{{etcd}}", "epoch": 1,
             "createdAt": "2026-01-01T00:00:00Z", "verifiedAt": "2026-01-01T00:00:01Z", "cluster": "{{Guid.Empty}}", "node": "cp1",
             "hash": "0", "totalKeys": 1, "encrypted": true}
            """
        );
        return new("backups", name, hash);
    }

    private async Task<string?> RunAsync(NewestBackup newest)
    {
        using var first = await OpenAsync("cp1");
        using var second = await OpenAsync("cp2");
        RemoteHost[] nodes =
        [
            new(new HostEntry("cp1", NodeRole.ControlPlane), this) { Session = first },
            new(new HostEntry("cp2", NodeRole.ControlPlane), this) { Session = second },
        ];

        // Each shell's /proc/self/fd/7 is its host's folder, so that one path leads to another directory on each.
        newest = newest with { Directory = $"/proc/self/fd/7/{newest.Directory}" };
        return await new BackupDownloader(Folder, TimeProvider.System).RunAsync(
            _ => Task.FromResult<NewestBackup?>(newest),
            nodes,
            Cancellation
        );
    }

    private async Task<SshSession> OpenAsync(string node)
    {
        var home = Directory.CreateDirectory(At(node)).FullName;
        var options = await TestScript.WriteSshAsync(home, $"PATH={home}:$PATH exec sh 7<{home}");
        return await SshSession.OpenAsync(new SshTarget(node), options, TimeProvider.System, Cancellation);
    }
}
