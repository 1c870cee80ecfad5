using Cpctl.Agent.Execution;
using Cpctl.Agent.MainLoop;
using Cpctl.Agent.Repair;
using Cpctl.Agent.State;
using Cpctl.Agent.Tests.Simulated;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Launch;
using Cpctl.NodeLocal;
using Cpctl.TestSupport;

namespace Cpctl.Agent.Tests.Repair;

[Trait("Category", "Unit")]
public sealed class NodeFileRepairTests : IDisposable
{
    private const string Garbage = "\0\u0001 {[ garbage";

    private readonly Simulation _node = new() { HasRealFiles = true };

    private NodePaths Paths => _node.Paths;

    private NodeFileRepair Repair => new(Paths, TimeProvider.System, _ => { });

    public void Dispose() => _node.Dispose();

    [Fact]
    public async Task SpareCopy_CannotBeWritten_IsANoticeUntilItCan()
    {
        await _node.AfterFirstRevisionAsync();
        var spare = Paths.SparesOf(Paths.AgentStateFile).AgentStateFile;
        File.Delete(spare);
        Directory.CreateDirectory(spare);

        await AssertSoonAsync(() => Reported() is not null, "the failure was not reported");

        Assert.True(Reported()!.IsNotice);
        Assert.Contains("agent-state.json", Reported()!.Error, StringComparison.Ordinal);

        Directory.Delete(spare);
        await AssertSoonAsync(() => Reported() is null, "the notice stays");

        Assert.True(File.Exists(spare));

        FailingActivityStatus? Reported() =>
            _node.Failures.Lasting.FirstOrDefault(failure => failure.Activity == NodeFileMaintenance.SpareActivity);
    }

    [Fact]
    public void EveryPathOfANode_HasItsRepairOrAReason() =>
        Assert.Equal(
            typeof(NodePaths).GetProperties().Select(property => property.Name).Order(StringComparer.Ordinal),
            NodePathRepairs
                .Others.Values.SelectMany(names => names.Split(' '))
                .Concat(NodePathRepairs.InTheMatrix)
                .Order(StringComparer.Ordinal)
        );

    [Theory]
    [Trait("Category", "Long")]
    [InlineData(null)]
    [InlineData("", Traits = ["Category", "Full"])]
    [InlineData(Garbage)]
    public async Task EachFile_DamagedUnderARunningAgent_IsRebuiltWithoutAnApi(string? damage)
    {
        await _node.AfterFirstRevisionAsync();
        _node.Api.IsDown = true;

        foreach (var file in NodePathRepairs.InTheMatrix.SelectMany(FilesOf).ToList())
        {
            var before = await File.ReadAllTextAsync(file, TestContext.Current.CancellationToken);
            Damage(file, damage);
            await AssertSoonAsync(() => IsRebuilt(file, before), $"{Paths.OnNode(file)} was not rebuilt");
        }

        await _node.ConvergeAsync();
        Assert.Equal(1, _node.State.LastGood);
        Assert.DoesNotContain(_node.Failures.Lasting, failure => failure.Activity == NodeFileMaintenance.Activity);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("")]
    [InlineData(Garbage)]
    public async Task EachFileThatAnAgentNeedsToStart_DamagedRightAfterTheFirstCommit_IsRestoredByTheHost(string? damage)
    {
        _node.AfterBootstrap();
        await AssertSoonAsync(() => _node.State.LastGood is not null, "nothing was committed");

        _node.Reboot();
        string[] files =
        [
            Paths.NodeIdentityFile,
            Paths.AgentStateFile,
            Paths.SealingKeyFile,
            Paths.Manifest("cpctl-agent-r1"),
            Paths.KubeletConfigFile,
            Paths.KubeletEnvironmentFile,
            Paths.KubeletKubeconfig,
            Paths.LocalKubeletKubeconfig,
            Paths.AgentKubeconfig,
            Path.Combine(Paths.PkiDirectory, "ca.crt"),
            Path.Combine(Paths.PkiDirectory, "agent.key"),
            Path.Combine(Paths.KubeletPkiDirectory, "kubelet-client.crt"),
            Path.Combine(Paths.ConfigDirectory, "settings.yaml"),
            Path.Combine(Paths.Revision(1), "revision.json"),
            Path.Combine(Paths.Revision(1), "staged.json"),
        ];

        // A worker has no signers either.
        File.Delete(Paths.SignersFile);
        foreach (var file in files)
        {
            var before = Read(file);
            Damage(file, damage);

            Assert.Empty(Repair.RestoreLostAgent(Repair.Identity()!));
            Assert.Equal((file, before), (file, Read(file)));
        }
    }

    [Fact]
    public async Task KubernetesDirectory_LostWhileNoAgentRuns_GetsWhatStartsAnAgent()
    {
        await _node.AfterFirstRevisionAsync();
        _node.Reboot();
        Directory.Delete(Paths.KubernetesDirectory, recursive: true);

        Assert.Empty(Repair.RestoreLostAgent(Repair.Identity()!));
        await _node.ConvergeAsync();

        Assert.All(["cpctl-agent-r1", "etcd-r1", "kube-apiserver-r1"], pod => Assert.NotNull(_node.Node.Running(pod)));
    }

    [Fact]
    public async Task Manifest_WithAPinnedUid_IsNotRepaired()
    {
        await _node.AfterFirstRevisionAsync();
        new ManifestDirectory(Paths, TimeProvider.System).PinUid("cpctl-agent-r1", "0a1b");

        Assert.Empty(Repair.RestoreLostAgent(TestSpecs.Node));
        await _node.ConvergeAsync();

        var text = await File.ReadAllTextAsync(Paths.Manifest("cpctl-agent-r1"), TestContext.Current.CancellationToken);
        Assert.Contains("uid: '0a1b'", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Host_WhileAnotherRevisionsAgentTakesOver_ChangesNothing()
    {
        await _node.AfterFirstRevisionAsync();
        _node.Offer(Simulation.Next(Simulation.First, spec => spec, "registry.example/cpctl:next"));

        await _node.UntilAsync(() =>
        {
            var before = StaticPodManifestDirectory.Files(Paths);
            Assert.Empty(Repair.RestoreLostAgent(TestSpecs.Node));
            Assert.Equal(before, StaticPodManifestDirectory.Files(Paths));
            return _node.State.LastGood == 2;
        });
        Assert.Empty(Archived());
    }

    [Fact]
    public async Task State_LostWithItsSpare_NeitherRetriesAFailedRevisionNorRepeatsRequests()
    {
        await _node.AfterFirstRevisionAsync();
        _node.Node.Crashing.Add("cpctl-agent-r2");
        await _node.RollOutAsync(Simulation.Next(Simulation.First, spec => spec, "registry.example/cpctl:bad"), retry: 3);
        var (reason, steps) = (_node.State.FailureReason, _node.Steps.Count);
        _node.Kill();
        var spec = _node.Api.Node!.Spec;
        (spec.Restart, spec.AllowedRestart, spec.RegisterNode) = (new RestartRequest { Id = "done" }, "done", "registered");
        Damage(Paths.AgentStateFile, "");
        Damage(Paths.SparesOf(Paths.AgentStateFile).AgentStateFile, "");

        await _node.ConvergeAsync();

        Assert.Equal((1, 2, 2, null), (_node.State.LastGood, _node.State.Desired, _node.State.Failed, _node.State.IsRebuilt));
        Assert.Equal(reason?.Split(':')[0], _node.State.FailureReason?.Split(':')[0]);
        Assert.Single(_node.Steps.Skip(steps));
        Assert.Empty(_node.Node.Cri.Stopped);
    }

    [Fact]
    public async Task State_LostWithItsSpareAndTheJournal_IsThatOfTheRunningRevision()
    {
        await _node.AfterFirstRevisionAsync();
        _node.Kill();
        Damage(Paths.AgentJournal, Garbage);
        Damage(Paths.AgentStateFile, Garbage);
        Damage(Paths.SparesOf(Paths.AgentStateFile).AgentStateFile, null);

        Assert.Empty(Repair.Run(TestSpecs.Node));

        Assert.Equal((1, 1), (_node.State.LastGood, _node.State.Desired));
        Assert.Equal(Garbage, Read(Assert.Single(Archived())));
    }

    [Fact]
    public void State_OfALeavingNodeEmptied_KeepsEverything()
    {
        new AgentStateStore(Paths).Update(state => state with { Desired = 4, Failed = 4, IsLeaving = true, HasLeft = true, Epoch = 7 });
        var before = Read(Paths.AgentStateFile);
        Damage(Paths.AgentStateFile, "{}");

        Repair.Run(TestSpecs.Node);

        Assert.Equal(before, Read(Paths.AgentStateFile));
    }

    [Fact]
    public async Task SealingKey_LostWithItsSpare_IsReportedWithTheCommand()
    {
        await _node.AfterFirstRevisionAsync();
        Damage(Paths.SparesOf(Paths.SealingKeyFile).SealingKeyFile, null);
        Damage(Paths.SealingKeyFile, Garbage);

        await _node.UntilAsync(() => _node.Failures.Lasting.Count > 0, limit: 45);

        Assert.Matches("sealing.key .*`cpctl reset`", Assert.Single(_node.Failures.Lasting).Error);
        Assert.Equal(Garbage, Read(Paths.SealingKeyFile));
    }

    [Fact]
    public async Task MountedDirectory_Deleted_RestartsItsContainerOrNamesTheRestart()
    {
        await _node.AfterFirstRevisionAsync();
        Directory.Delete(Paths.Credentials("kube-apiserver"), recursive: true);
        await _node.UntilAsync(() => _node.Failures.Lasting.Count > 0, limit: 45);

        Assert.Equal("Run `cpctl node restart cp1 kube-apiserver`.", Assert.Single(_node.Failures.Lasting).Remedy);
        Assert.Empty(_node.Node.Cri.Stopped);

        Directory.Delete(Paths.Credentials("kube-scheduler"), recursive: true);
        await _node.UntilAsync(() => _node.Node.Cri.Stopped.Count > 0, limit: 10);

        Assert.Equal(["kube-scheduler"], _node.Node.Cri.Stopped);
        Assert.True(File.Exists(Path.Combine(Paths.Credentials("kube-scheduler"), "scheduler.conf")));
    }

    [Fact]
    public async Task MountedDirectory_OfAnApiServerThatFails_RestartsItOnlyOnceTheFailureLasts()
    {
        await _node.AfterFirstRevisionAsync();
        Directory.Delete(Paths.Credentials("kube-apiserver"), recursive: true);
        _node.Node.Broken.Add("kube-apiserver-r1");

        await _node.TurnsAsync(25);
        Assert.Empty(_node.Node.Cri.Stopped);

        await _node.UntilAsync(() => _node.Node.Cri.Stopped.Count > 0, limit: 30);
        Assert.Equal(["kube-apiserver-r1"], _node.Node.Cri.Stopped);
    }

    [Fact]
    public async Task EditedManifestChangedModeAndRemovedJournal_AreRepairedAndTheEditIsArchived()
    {
        await _node.AfterFirstRevisionAsync();
        var edited = Read(Paths.Manifest("kube-scheduler")) + "# edited\n";
        Damage(Paths.Manifest("kube-scheduler"), edited);
        Damage(Paths.AgentJournal, null);
        File.SetUnixFileMode(Paths.SealingKeyFile, FileModes.Public);
        File.SetUnixFileMode(Paths.SignersDirectory, FileModes.PublicDirectory);

        await _node.ConvergeAsync();

        Assert.Equal(edited, Read(Assert.Single(Archived())));
        Assert.NotEmpty(_node.Steps);
        Assert.Equal(FileModes.Secret, File.GetUnixFileMode(Paths.SealingKeyFile));
        Assert.Equal(FileModes.SecretDirectory, File.GetUnixFileMode(Paths.SignersDirectory));
        Assert.Equal(StepOutcome.Idle, await _node.TurnAsync());
    }

    [Theory]
    [InlineData("0000000000000005", true)]
    [InlineData("0000000000000006", false)]
    public void Stamp_Lost_IsRebuiltOnlyIfTheLogNamesTheSameMember(string member, bool isRebuilt)
    {
        const string Peer = "https://10.0.0.1:2380";
        var identity = new MemberIdentity("cp1", "0000000000000007", member, 1, $"cp1={Peer}", "existing", "token", Peer, HasStarted: true);
        identity.Save(Paths.MembershipFile);

        // One record of eight bytes: the metadata of member 5 in cluster 7.
        byte[] log = [8, 0, 0, 0, 0, 0, 0, 0, 0x08, 1, 0x1a, 4, 0x08, 5, 0x10, 7];
        AtomicFile.Write(Path.Combine(Paths.EtcdDataDirectory, "member", "wal", "0.wal"), log, FileModes.Secret);
        Damage(Path.Combine(Paths.EtcdDataDirectory, DataDirectoryOwner.FileName), "");

        Assert.Empty(Repair.Run(TestSpecs.Node));

        Assert.Equal(isRebuilt ? member : null, new DataDirectoryValidator(Paths.EtcdDataDirectory).TryReadStamp()?.MemberId);
    }

    [Fact]
    public void FilesThatTheirWritersMakeAgain_Damaged_AreArchived()
    {
        var kubelet = Path.Combine(Paths.KubeletProgramsDirectory, "a", "kubelet");
        string[] files = [Paths.MembershipFile, Paths.EvictedNodesFile, Path.Combine(Paths.KubeletDirectory, "cpu_manager_state"), kubelet];
        foreach (var file in files)
            AtomicFile.Write(file, Garbage, FileModes.Secret);
        AtomicFile.Write(Paths.KubeletStartedFile, $"{Paths.OnNode(kubelet)}\n\n", FileModes.Public);

        Assert.Empty(Repair.Run(TestSpecs.Node));

        Assert.DoesNotContain(files, File.Exists);
        Assert.Equal(files.Length, Archived().Length);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("")]
    [InlineData(Garbage)]
    public async Task Identity_LostWithItsSpare_IsRebuiltFromTheRevision(string? damage)
    {
        await _node.AfterFirstRevisionAsync();
        _node.Kill();
        var before = Read(Paths.NodeIdentityFile);
        Damage(Paths.NodeIdentityFile, damage);
        Damage(Paths.SparesOf(Paths.NodeIdentityFile).NodeIdentityFile, damage);

        Assert.Equal(TestSpecs.Node, Repair.Identity());
        Assert.Equal(before, Read(Paths.NodeIdentityFile));
    }

    [Fact]
    public async Task Identity_LostWithEveryCopy_IsToldApartFromANewMachine()
    {
        Assert.False(Repair.HadIdentity);
        await _node.AfterFirstRevisionAsync();
        Damage(Paths.NodeIdentityFile, null);
        Damage(Paths.SparesOf(Paths.NodeIdentityFile).NodeIdentityFile, null);
        Directory.Delete(Paths.RevisionsDirectory, recursive: true);

        Assert.Null(Repair.Identity());
        Assert.True(Repair.HadIdentity);
    }

    private static string? Read(string file) => FileRepair.TryLoad(() => File.ReadAllText(file));

    private static void Damage(string file, string? content)
    {
        if (content is null)
            File.Delete(file);
        else
            File.WriteAllText(file, content);
    }

    /// <summary>A certificate, a key and admin.conf may be issued anew, so only their first line must be as before.</summary>
    private static bool IsRebuilt(string file, string before) =>
        Read(file) is { } now
        && (
            now == before
            || (
                (before.StartsWith("-----", StringComparison.Ordinal) || file.EndsWith("/admin.conf", StringComparison.Ordinal))
                && now.Split('\n')[0] == before.Split('\n')[0]
            )
        );

    private async Task AssertSoonAsync(Func<bool> condition, string failure)
    {
        for (var turn = 0; !condition(); turn++)
        {
            Assert.True(turn < 130, $"{failure}; {string.Join("; ", _node.Failures?.Lasting ?? [])}");
            await _node.TurnAsync();
        }
    }

    private string[] Archived() =>
        Directory.Exists(Paths.ArchiveDirectory) ? Directory.GetFileSystemEntries(Paths.ArchiveDirectory, "*-damaged*") : [];

    private string[] FilesOf(string property)
    {
        var path = (string)typeof(NodePaths).GetProperty(property)!.GetValue(Paths)!;
        string[] files = property switch
        {
            // All components' directories are written by the same code.
            nameof(NodePaths.CredentialsDirectory) => [Path.Combine(Paths.Credentials("kube-scheduler"), "scheduler.conf")],
            nameof(NodePaths.RevisionsDirectory) =>
            [
                .. Directory.GetFiles(Paths.Revision(1)),
                Paths.Revision(1) + "/var/lib/kubelet/config.yaml",
            ],
            nameof(NodePaths.ConfigDirectory) => Directory.GetFiles(path, "*", SearchOption.AllDirectories),
            _ when Directory.Exists(path) => [.. Directory.GetFiles(path).Where(file => !Path.GetFileName(file).StartsWith('.'))],
            _ => [path],
        };
        Assert.NotEmpty(files);
        return files;
    }
}
