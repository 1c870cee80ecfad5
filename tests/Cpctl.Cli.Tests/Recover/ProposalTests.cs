using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cli.Progress;
using Cpctl.Cli.Recover;
using Cpctl.Cli.Terminal;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Tests;
using Cpctl.Recovery.Age;
using Cpctl.Recovery.Planning;
using Cpctl.Recovery.Restore.Present;
using Cpctl.Releases;
using Cpctl.Workstation.Files;
using Cpctl.Workstation.Hosts;
using Cpctl.Workstation.Recover;
using Cpctl.Workstation.Ssh;

namespace Cpctl.Cli.Tests.Recover;

/// <summary>From the hosts' answers to the proposal of <c>recover -f</c>. This machine's sh takes the place of ssh.</summary>
[Trait("Category", "Unit")]
public sealed class ProposalTests : IDisposable
{
    private static readonly DateTimeOffset Now = new(2026, 3, 1, 14, 20, 0, TimeSpan.Zero);

    private readonly TemporaryNode _node = new();

    public void Dispose() => _node.Dispose();

    [Fact]
    public void Proposal_AStaleDiskBesideNewerBackups_ShowsEachWayWithItsTime()
    {
        RemoteHost[] hosts = [Host("cp1", 1), Host("cp2", 2), Host("cp3", 3, facts: "finished=yes\n" + Identity("cp3"))];
        var disk = new SurvivingMember(4, 1113, ["cp1", "cp2"], null, false) { LastWrite = new(Now.AddMinutes(-190), "a", 900) };
        BackupCandidate[] backups =
        [
            new("s3://backups/prod", "latest", new(Now.AddSeconds(-754), "a", 9000)),
            new("/home/admin/cluster.backups/cpctl-20260301T120000Z-cp1.tar.age", null, new(Now.AddMinutes(-140), "a", 3000)),
        ];
        var decision = RecoveryPlanner.Judge(
            new([.. hosts.Select(host => HostInventoryBuilder.Of(host, host.IsNode ? disk : null))], backups)
        );
        using var output = new StringWriter();

        RecoverClusterCommand.Write(
            new TerminalWriter(output),
            new RecoveryProposal(
                [.. hosts.Select(host => (host.Label, host.Name, RecoveryProposalText.StateOf(host, disk)))],
                RecoveryProposalText.Steps(decision, hosts, [], Now),
                RecoveryOptionText.Rejected(decision)
            )
        );

        Assert.Equal(
            $"""
            HOST       NODE   FOUND
            10.0.0.1   cp1    bare
            10.0.0.2   cp2    bare
            10.0.0.3   cp3    control-plane node; etcd's log ends at entry 1113 of term 4, epoch 1

            Reset cp3: stop etcd and all pods there and archive the data, so that only one cluster serves.
            Restore s3://backups/prod at latest on cp1.
            Its last write is of 2026-03-01 14:07:26Z, 12m34s ago. Every later write is lost.
            {RestoredAccessWarning.Unknown}
            Old control-plane nodes that are not in the file must be off, and stay off.
            Install and join cp2, cp3.

            Rejected:
              the backup /home/admin/cluster.backups/cpctl-20260301T120000Z-cp1.tar.age, of 2026-03-01 12:00:00Z: it loses 2h7m26s more
              the disk of cp3, of 2026-03-01 11:10:00Z: it loses 2h57m26s more
            """,
            output.ToString().TrimEnd()
        );
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Proposal_AResetWasInterrupted_ResetsTheHostAgainWithoutExaminingIt(bool wasPromoted)
    {
        var role = wasPromoted ? NodeRole.Worker : NodeRole.ControlPlane;
        RemoteHost[] hosts = [Host("cp1", 1), Host("cp3", 3, role, "left=yes\n" + Identity("cp3"))];

        HostCATrustRules.VerifyPromotions(hosts, []);
        HostInventoryBuilder.RequireExamined(hosts);
        var decision = JudgeWithoutDisks(hosts, [new("b", null, new(Now))]);

        Assert.Null(decision.Refusal);
        Assert.Equal("cp3", Assert.Single(decision.Stopped));
        Assert.Equal("the disk of cp3: its reset is unfinished", Assert.Single(RecoveryOptionText.Rejected(decision)));
        Assert.Equal("partly reset", RecoveryProposalText.StateOf(hosts[1], null));
    }

    [Fact]
    public void Restore_AWorkerSaysThatItIsRestoring_GoesToTheFilesControlPlaneHost()
    {
        RemoteHost[] hosts = [Host("w9", 9, NodeRole.Worker, "begun=bootstrap\n" + Identity("w9")), Host("cp1", 1)];

        var decision = JudgeWithoutDisks(hosts, [new("own", null, new(Now)) { Host = "w9" }, new("b", null, new(Now))]);

        Assert.Equal(("cp1", "b"), (decision.Chosen!.Host, decision.Chosen.Backup!.Location));
    }

    [Fact]
    public async Task Search_BundlesOnAHostAndBesideTheFile_FindsBothAndOpensTheLocalOne()
    {
        TemporaryNode.Write(At("recovery.key"), AgeIdentity.Create().ToKeyFile(Now));
        TemporaryNode.Write(At("cluster.backups/cpctl-20260301T120000Z-cp1.tar.age"), "cut short");
        TemporaryNode.Write(At("on-the-host/cpctl-20260301T100000Z-cp1.tar.age"), "x");
        TemporaryNode.Write(At("on-the-host/cpctl-by-hand.tar.age"), "x");
        File.SetLastWriteTimeUtc(At("on-the-host/cpctl-by-hand.tar.age"), Now.UtcDateTime);
        var host = Host("cp1", 1);
        using var session = host.Session = await OpenAsync();

        var search = new BackupSearch(await FileAsync(), new(null, null, null, null), TimeProvider.System);
        var found = await search.FindAsync([host], null, Cancellation);

        Assert.Empty(search.Problems);
        Assert.Equal(
            [("cp1", "cpctl-by-hand.tar.age", Now, false), (null, "cpctl-20260301T120000Z-cp1.tar.age", Now.AddMinutes(-140), true)],
            found.Select(one => (one.Host, Path.GetFileName(one.Location), one.LastWrite!.Time!.Value, one.Damage is not null))
        );
        using var folder = new RemoteBackupDir(host, At("on-the-host"));
        Assert.Equal("x"u8.ToArray(), await folder.ReadAsync("cpctl-by-hand.tar.age", Cancellation));
        Assert.Empty(await folder.Folder("missing").ListAsync(Cancellation));
        Assert.Empty(await folder.ListFoldersAsync(Cancellation));
        Assert.Contains("on-the-host", await folder.Folder("..").ListFoldersAsync(Cancellation));
    }

    [Theory]
    [InlineData(0, "newest")]
    [InlineData(-90, "good")]
    [InlineData(null, "good")]
    public async Task Search_TheNewestFileIsOlderThanListedOrDamaged_TheNewestGoodOneIsChosen(int? minutes, string chosen)
    {
        BackupCandidate[] listed =
        [
            new("oldest", null, new(Now.AddMinutes(-120), "a", 10)),
            new("good", null, new(Now.AddMinutes(-60), "a", 20)),
            new("newest", null, new(Now, "a", 1)),
        ];

        var found = await BackupSearch.OpenNewestAsync(listed, backup => backup.Location != "newest" ? Task.FromResult(backup)
            : minutes is { } age ? Task.FromResult(backup with { LastWrite = new(Now.AddMinutes(age)) })
            : throw new CpctlException(ExitCode.Failed, "it can't be opened", "it is cut short", "Use another."));

        var decision = JudgeWithoutDisks([Host("cp1", 1)], found);
        Assert.Equal(chosen, decision.Chosen!.Backup!.Location);
        Assert.Equal(decision.Chosen.Backup.LastWrite!.Time, decision.Chosen.Time);
        Assert.DoesNotContain(found, one => one.Location == "oldest");
    }

    [Fact]
    public async Task Search_ACopyIsEncryptedForAnotherKey_IsNotCalledDamaged()
    {
        const string header = "age-encryption.org/v1\n-> other\nAAAA\n--- AAAA\n";
        TemporaryNode.Write(At("recovery.key"), AgeIdentity.Create().ToKeyFile(Now));
        var (copy, file) = (TemporaryNode.Write(At("cluster.backups/cpctl-20260301T120000Z-cp1.tar.age"), header), await FileAsync());

        var found = await new BackupSearch(file, new(null, null, null, null), TimeProvider.System).FindAsync([], null, Cancellation);
        var error = await Assert.ThrowsAsync<CpctlException>(() =>
            new BackupSearch(file, new(copy, null, null, null), TimeProvider.System).FindAsync([], null, Cancellation)
        );

        Assert.StartsWith("it is encrypted for 1 other key(s)", Assert.Single(found).Damage, StringComparison.Ordinal);
        Assert.Equal((ExitCode.Failed, $"{copy} can't be opened"), (error.Code, error.What));
    }

    [Fact]
    public async Task Proposal_TheNewestCopyHasAnotherCA_NamesThePinThatTakesIt()
    {
        using var release = new ReleaseFixture("7a5a774f");
        File.Copy(release.Bundle, TemporaryNode.Write(At("cluster.backups/cpctl-20260301T120000Z-cp1.tar")), overwrite: true);
        var (file, stale) = (await FileAsync(), "sha256:" + new string('0', 64));
        var found = await new BackupSearch(file, new(null, null, null, stale), TimeProvider.System).FindAsync([], null, Cancellation);
        var older = new BackupCandidate("older", null, new(Now.AddMinutes(-150)));

        var line = Assert.Single(RecoveryOptionText.Rejected(JudgeWithoutDisks([Host("cp1", 1)], [.. found, older])));

        Assert.Contains(
            $"of 2026-03-01 12:00:00Z: it is 10m NEWER, but the backup's CA does not have the pin {stale}",
            line,
            StringComparison.Ordinal
        );
        var search = new BackupSearch(file, new(null, null, null, line.Split(" --ca-cert-hash ")[1]), TimeProvider.System);
        Assert.Null(Assert.Single(await search.FindAsync([], null, Cancellation)).Damage);
    }

    [Theory]
    [InlineData("gone.tar.age", null, null, "--backup can't be used")]
    [InlineData("cluster.yaml", "latest", null, "--at can't be used")]
    [InlineData(null, "yesterday", null, "\"yesterday\" is not a moment")]
    [InlineData(null, null, "abc", "--ca-cert-hash can't be used")]
    public async Task Search_AnOptionThatCantBeUsed_IsRefusedBeforeAnyHostIsAsked(string? backup, string? at, string? pin, string what)
    {
        var (file, source) = (await FileAsync(), new RestoreSource(backup is null ? null : At(backup), at, null, pin));

        var error = Assert.Throws<CpctlException>(() => new BackupSearch(file, source, TimeProvider.System));

        Assert.Equal((ExitCode.BadInput, what), (error.Code, error.What));
    }

    private static RecoveryDecision JudgeWithoutDisks(RemoteHost[] hosts, IReadOnlyList<BackupCandidate> backups) =>
        RecoveryPlanner.Judge(new([.. hosts.Select(host => HostInventoryBuilder.Of(host, null))], backups));

    private static string Identity(string name) =>
        $$"""node={"name":"{{name}}","ip":"10.0.0.3","role":"control-plane","clusterId":"{{Guid.Empty}}","endpoint":"lb:6443"}""";

    private static RemoteHost Host(string name, int number, NodeRole role = NodeRole.ControlPlane, string facts = "") =>
        new(new HostEntry($"10.0.0.{number}", role), new MultiHostProgressDisplay(TestConsole.Silent, TimeProvider.System))
        {
            Facts = HostSurveyResult.Parse($"hostname={name}\n{facts}", Now),
        };

    private string At(string name) => Path.Combine(_node.Paths.Root, name);

    private async Task<ClusterFile> FileAsync()
    {
        const string backup = "{plaintext: true, destination: {directory: /srv/backups}}";
        TemporaryNode.Write(
            At("cluster.yaml"),
            $"{{apiVersion: {CpctlApiGroup.Current}, kind: ControlPlane, spec: {{version: v1.34.3, backup: {backup}}}}}\n---\n"
                + $"{{apiVersion: {CpctlApiGroup.Current}, kind: Hosts, spec: {{hosts: [{{address: a, role: control-plane}}]}}}}\n"
        );
        var file = await ClusterFile.ReadAsync(At("cluster.yaml"), Cancellation);

        // A file may not name a temporary directory.
        file.Spec.Backup!.Destination.Directory = At("on-the-host");
        return file;
    }

    /// <summary>Another process writes the scripts: a parallel test can't execute a file that this one has open for writing.</summary>
    private async Task<SshSession> OpenAsync()
    {
        const string write = """
            cd "$0"
            printf '#!/bin/sh\nshift; exec "$@"\n' >sudo
            printf '#!/bin/sh\nPATH=%s:$PATH exec sh\n' "$0" >ssh
            chmod +x sudo ssh
            """;
        await ProgramRunResult.RunAsync("sh", ["-c", write, _node.Paths.Root], Cancellation);
        return await SshSession.OpenAsync(new SshTarget("host"), new SshOptions { Program = At("ssh") }, TimeProvider.System, Cancellation);
    }
}
