using System.Text;
using System.Text.Json;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap;
using Cpctl.Bootstrap.Install;
using Cpctl.Bootstrap.Members;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Tests;
using Cpctl.NodeLocal.Tests.Host;
using Cpctl.Recovery.Restore;
using Cpctl.Recovery.Restore.TakeOver;

namespace Cpctl.Recovery.Tests.Restore;

[Trait("Category", "Unit")]
public sealed class RestoreRequestResolverTests : IDisposable
{
    private const string Backup = "the backup of yesterday";
    private readonly TemporaryNode _node = new();
    private readonly FakeHost _host = new() { HostName = "Fresh1" };
    private string? _virtualAddress;
    private RevisionFloor _floor = RevisionFloor.None;
    private bool _isOfFirstRelease;
    private (long Keys, long Bytes) _live;
    private readonly FakeCri _cri = new() { Images = { "local/cpctl:old" } };

    public void Dispose() => _node.Dispose();

    [Fact]
    public async Task Resolve_BareMachine_TheOldClusterFromHere()
    {
        var request = await ResolveAsync();

        Assert.False(request.IsResumed);
        var record = request.Record;
        Assert.Equal(("fresh1", "10.0.0.1"), (record.NodeName, record.NodeIp));
        Assert.Equal(new RestoreOrigin(Backup, 7, 4), record.Restored);
        var spec = record.ControlPlane.Spec;
        Assert.Equal(("v1.20.2", "10.0.0.1:6443", "local/cpctl:old"), (spec.Version, spec.ControlPlaneEndpoint, spec.Images.Cpctl));
        Assert.Null(record.ControlPlane.Status);
    }

    [Fact]
    public async Task Resolve_DataBeyondTheQuota_NamesAPatchThatHelps()
    {
        _live = (4_000_000, 1_900_000_000);

        var error = await Assert.ThrowsAsync<CpctlException>(() => ResolveAsync());

        Assert.Equal("it needs about 2291 MB of 2147 MB", error.Why);
        Assert.Equal("Set spec.etcd.quotaBackendBytes to at least 4294967296 with --patch.", error.Remedy);
        Assert.False((await ResolveAsync(patch: "etcd: {quotaBackendBytes: 4294967296}")).IsResumed);
    }

    [Fact]
    public async Task Resolve_TheSameRestoreWasBegun_GoesOnWithItsRecord()
    {
        (await ResolveAsync()).Record.Save(_node.Paths);

        Assert.True((await ResolveAsync()).IsResumed);
    }

    [Theory]
    [InlineData("another backup", null)]
    [InlineData(Backup, "fresh2")]
    public async Task Resolve_AnotherRestoreWasBegun_Refused(string backup, string? name)
    {
        (await ResolveAsync()).Record.Save(_node.Paths);

        Assert.Equal(ExitCode.Refused, (await Assert.ThrowsAsync<CpctlException>(() => ResolveAsync(backup, name))).Code);
    }

    [Fact]
    public async Task Resolve_ABootstrapWasBegun_Refused()
    {
        ((await ResolveAsync()).Record with { Restored = null }).Save(_node.Paths);

        var refused = await Assert.ThrowsAsync<CpctlException>(() => ResolveAsync());

        Assert.Equal(ExitCode.Refused, refused.Code);
        Assert.Contains("an installation of a new cluster", refused.Why, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Resolve_MachineIsANode_RefusedAndSaysWhich()
    {
        new NodeIdentity("cp1", "10.0.0.1", NodeRole.ControlPlane, Guid.NewGuid(), "10.0.0.1:6443").Save(_node.Paths);

        var refused = await Assert.ThrowsAsync<CpctlException>(() => ResolveAsync());

        Assert.Equal(ExitCode.Refused, refused.Code);
        Assert.Contains("cp1", refused.Why, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Resolve_NameOfAFormerWorker_IsAccepted() => Assert.Equal("w1", (await ResolveAsync(name: "w1")).Record.NodeName);

    [Theory]
    [InlineData(8, 700, 9, 700)]
    [InlineData(2, 100, 6, 500)]
    public async Task Resolve_DestinationsAndARunningCluster_IsAboveBoth(long storedEpoch, long storedRevision, long epoch, long highest)
    {
        _floor = new(storedEpoch, storedRevision);
        var old = new RunningSourceClusterState([], [], Facts(epoch: 5, revision: 9)) { Revision = 500 };

        var restored = RestoreOrigin.FromJson((await ResolveAsync(old: old)).Record.Restored!.ToJson());

        Assert.Equal((epoch, highest), (restored.Epoch, restored.HighestEtcdRevision));
    }

    [Fact]
    public void Members_NodesJoinedAfterTheBundle_AreAskedToo()
    {
        var moment = Facts(
            1,
            1,
            SampleCluster.Node("cp1", "10.9.9.1"),
            SampleCluster.Node("cp2", "10.9.9.2"),
            SampleCluster.Node("cp3", "fd00::3"),
            SampleCluster.Node("w1", "10.9.9.4", "worker")
        );

        var members = OpenedBackup.MembersOf(
            [new(1, "cp1", [], ["https://10.9.9.1:2379"], false), new(2, "cp2", [], ["https://10.9.9.2:2379"], true)],
            moment
        );

        Assert.Equal(
            ["https://10.9.9.1:2379", "https://10.9.9.2:2379", "https://[fd00::3]:2379"],
            members.Where(member => !member.IsLearner).SelectMany(member => member.ClientUrls)
        );

        var withSpares = moment with { ControlPlane = new() { Spec = new() { ControlPlane = new() } } };
        Assert.Contains("https://10.9.9.4:2379", OpenedBackup.MembersOf([], withSpares).SelectMany(member => member.ClientUrls));
    }

    [Fact]
    public async Task Resolve_TheOldClusterRuns_TakesItsNodesOverAndCountsOnFromIt()
    {
        var old = new RunningSourceClusterState(
            ["https://10.9.9.1:2379"],
            ["10.9.9.1"],
            Facts(epoch: 5, revision: 9, SampleCluster.Node("cp1", "10.9.9.1"), SampleCluster.Node("cp2", "10.9.9.3"))
        );

        var restored = (await ResolveAsync(old: old)).Record.Restored!;

        Assert.Equal((9, 6), (restored.LastRevision, restored.Epoch));
        var again = RestoreOrigin.FromJson(restored.ToJson()).TakenOver!;
        Assert.Equal(["https://10.9.9.1:2379"], again.Members);
        Assert.Equal(["cp1"], again.Running);
        Assert.Equal(["cp2"], again.Off);
    }

    [Fact]
    public async Task Resolve_TheOldClusterHasANodeOfThatName_Refused()
    {
        var old = new RunningSourceClusterState([], [], Facts(epoch: 3, revision: 7, SampleCluster.Node("fresh1", "10.9.9.1")));

        Assert.Equal(ExitCode.Refused, (await Assert.ThrowsAsync<CpctlException>(() => ResolveAsync(old: old))).Code);
    }

    [Fact]
    public async Task Resolve_BundleOfTheFirstRelease_GetsThisProgramsImageAndNeverItsOwn()
    {
        _isOfFirstRelease = true;
        _cri.Images.Add($"local/cpctl:{BuildInfo.Version}-first");
        var refused = await Assert.ThrowsAsync<CpctlException>(() => ResolveAsync());
        _cri.Images.Add($"local/cpctl:{BuildInfo.Version}-today");

        Assert.Contains("is of an earlier release", refused.Why, StringComparison.Ordinal);
        Assert.Equal($"local/cpctl:{BuildInfo.Version}-today", (await ResolveAsync()).Record.ControlPlane.Spec.Images.Cpctl);
    }

    /// <summary>The machine is 10.0.0.1/24. Without a patch, a virtual address stays only where the machine can have it.</summary>
    [Theory]
    [InlineData("10.0.0.10", null, "10.0.0.10:6443", "10.0.0.10")]
    [InlineData("10.9.9.10", null, "10.0.0.1:6443", null)]
    [InlineData(null, "controlPlaneEndpoint: 'api.example.org:443'", "api.example.org:443", null)]
    [InlineData(null, "virtualIP: {address: 10.0.0.20}", "10.0.0.20:6443", "10.0.0.20")]
    [InlineData("10.9.9.10", "virtualIP: {address: 10.0.0.20}", "10.0.0.20:6443", "10.0.0.20")]
    [InlineData("10.9.9.10", "controlPlaneEndpoint: 'lb:6443'", "lb:6443", null)]
    [InlineData("10.0.0.10", "virtualIP: null", "10.0.0.1:6443", null)]
    [InlineData("10.0.0.10", "controlPlaneEndpoint: null", "10.0.0.10:6443", "10.0.0.10")]
    public async Task Resolve_VirtualAddressAndPatch_DecideTheEndpoint(string? before, string? patch, string endpoint, string? address)
    {
        _virtualAddress = before;

        var spec = (await ResolveAsync(patch: patch)).Record.ControlPlane.Spec;

        Assert.Equal((endpoint, address), (spec.ControlPlaneEndpoint, spec.VirtualIP?.Address));
    }

    [Theory]
    [InlineData("kubelet: {maxPod: 5}", "changes.yaml:1:18: spec.kubelet.maxPod")]
    [InlineData("imageRepositry: a", "Did you mean imageRepository")]
    [InlineData("registries: [{host: 'a b'}]", "spec.registries[0].host")]
    [InlineData("kubelet: {extraArgs: {nonsense: '1'}}", "has no flag --nonsense")]
    [InlineData("version: v1.21.0", "spec.version: can't change from v1.20.2 to v1.21.0 in a restore")]
    [InlineData("version: null", "spec.version")]
    [InlineData("etcd: {version: 3.6.11}", "spec.etcd.version: can't change")]
    [InlineData("networking: {podSubnet: 10.50.0.0/16}", "nodes and pods have addresses in it")]
    [InlineData("clusterName: other", "spec.clusterName: can't change")]
    [InlineData("encryption: {provider: aesgcm}", "spec.encryption: can't change in a restore")]
    [InlineData("scheduler: {extraFilesFrom: [{secret: a}]}", "spec.scheduler.extraFilesFrom: can't change in a restore")]
    public async Task Resolve_PatchThatIsInvalidOrImpossible_BadInputWithTheReason(string patch, string reason)
    {
        var error = await Assert.ThrowsAsync<CpctlException>(() => ResolveAsync(patch: patch));

        Assert.Equal(ExitCode.BadInput, error.Code);
        Assert.Contains(reason, error.Why, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("")]
    [InlineData("kubelet: {maxPods: 5}")]
    [InlineData("spec: {}\nstatus: {}")]
    [InlineData("spec: {}\n---\nspec: {}")]
    [InlineData("spec: {")]
    [InlineData("[{op: remove, path: /spec/kubelet}]")]
    public void Patch_NotAMergePatchOfTheSpec_BadInput(string text) =>
        Assert.Equal(ExitCode.BadInput, Assert.Throws<CpctlException>(() => SpecPatch.Read(text, "changes.yaml")).Code);

    [Fact]
    public async Task Resolve_PatchedRestoreWasBegun_GoesOnOnlyWithTheSamePatch()
    {
        (await ResolveAsync(patch: "imageRepository: r.example, images: {cpctl: 'r.example/cpctl:1'}")).Record.Save(_node.Paths);

        foreach (var patch in new[] { null, "images: {cpctl: 'r.example/cpctl:1'}, imageRepository: r.example" })
        {
            var record = (await ResolveAsync(patch: patch)).Record;
            Assert.Equal(
                ("r.example", "r.example/cpctl:1"),
                (record.ControlPlane.Spec.ImageRepository, record.ControlPlane.Spec.Images.Cpctl)
            );
            Assert.NotNull(record.Restored!.Patch);
        }

        Assert.Equal(ExitCode.Refused, (await Assert.ThrowsAsync<CpctlException>(() => ResolveAsync(patch: "imageRepository: b"))).Code);
    }

    /// <summary>If they differed, the operator would begin a rollout back to the backup's settings.</summary>
    [Fact]
    public void Patch_ClusterThatAnUpdateHasPinned_NodeAndStoredObjectAgree()
    {
        const string key = "/registry/cpctl.dev/controlplanes/cluster";
        var stored = Encoding.UTF8.GetBytes(
            $$"""
            {"metadata":{"name":"cluster"},
             "spec":{"version":"v1.34.1","controlPlaneEndpoint":"lb:6443","images":{"cpctl":"c:1"},
              "kubelet":{"cgroupDriver":"cgroupfs","maxPods":9},
              "updates":{"source":"https://r.example/index.json",
               "publicKeys":["RWRkx4NL8dLaOwrNkIECofwm8ND0umsgvPiL853UOLOn/7TWkAHyApvm"]} },
             "status":{"updates":{"target":{"name":"new","kubernetes":"v1.34.3","etcd":"3.6.11-0","completedAt":"2026-01-01T00:00:00Z",
              "images":["kube-scheduler@sha256:{{new string('a', 64)}}"]} } } }
            """
        );
        var facts = ControlPlaneInSnapshot.Of([new(key, stored)]);
        var patch = SpecPatch.Read(
            "spec: {imageRepository: r.example, kubelet: {cgroupDriver: null}, scheduler: {extraEnv: {TOKEN: hunter2}}}",
            "changes.yaml"
        );

        var spec = RestorePatch.Apply(patch, facts);
        var edit = new RestoreEtcdKeyEditor(facts, new RestoredSpec("lb:6443", "c:1", 7, 5) { Patch = patch.Fields.ToJsonString() }).Edit(
            Encoding.UTF8.GetBytes(key),
            stored
        );

        Assert.Empty(
            RestorePatch.Differences(spec, EffectiveSpec.Of(JsonSerializer.Deserialize(edit.Value, ApiJson.Default.ControlPlane)!).Spec)
        );
        Assert.StartsWith("r.example/kube-scheduler:v1.34.3@", spec.Images.Scheduler, StringComparison.Ordinal);
        var differences = RestorePatch.Differences(facts.ControlPlane.Spec, spec).ToArray();
        Assert.Contains("spec.kubelet.cgroupDriver: \"cgroupfs\", now not set", differences, StringComparer.Ordinal);
        Assert.Contains("spec.scheduler.extraEnv.TOKEN: changed", differences, StringComparer.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Remedy_ThatNamesTheSpec_SaysHowARestoreChangesIt(bool isBegun)
    {
        var error = new CpctlException(ExitCode.Failed, "not ready", "do: Remove cgroupDriver from spec.kubelet.", "Correct it.");

        var remedy = RestoreErrorAdvice.WithPatch(error, isBegun).Remedy;

        Assert.True(RestoreErrorAdvice.NamesSpec(error));
        Assert.Contains("--patch FILE", remedy, StringComparison.Ordinal);
        Assert.Equal(isBegun, remedy.Contains("cpctl reset", StringComparison.Ordinal));
    }

    private Task<BootstrapRequestResolver.BootstrapInput> ResolveAsync(
        string backup = Backup,
        string? name = null,
        RunningSourceClusterState? old = null,
        string? patch = null
    )
    {
        var facts = Facts(epoch: 3, revision: 7, SampleCluster.Node("cp1", "10.9.9.1"), SampleCluster.Node("w1", "10.9.9.2", "worker"));
        if (_isOfFirstRelease)
        {
            facts.ControlPlane.Spec.Images.Cpctl = $"local/cpctl:{BuildInfo.Version}-first";
            facts.ControlPlane.Status!.ObservedGeneration = 1;
        }

        if (_virtualAddress is { } address)
        {
            facts.ControlPlane.Spec.VirtualIP = new VirtualIPSpec { Address = address };
            facts.ControlPlane.Spec.ControlPlaneEndpoint = $"{address}:6443";
        }

        var changes = patch is null ? null : SpecPatch.Read($"spec: {{{patch}}}", "changes.yaml");
        return new RestoreRequestResolver(_host, _cri, _node.Paths, changes) { ReadFloor = _ => Task.FromResult(_floor) }.ResolveAsync(
            new RestoreArguments("file", [], name, null, Yes: true, DryRun: false),
            backup,
            facts with
            {
                Live = _live,
            },
            1,
            old,
            TestContext.Current.CancellationToken
        );
    }

    private static ControlPlaneInSnapshot Facts(long epoch, long revision, params ControlPlaneNode[] nodes) =>
        new(
            new ControlPlane
            {
                Spec = new ControlPlaneSpec
                {
                    Version = "v1.20.2",
                    ControlPlaneEndpoint = "10.9.9.1:6443",
                    Images = new ImagesSpec { Cpctl = "local/cpctl:old" },
                },
                Status = new ControlPlaneStatus { Etcd = new EtcdClusterStatus { Epoch = epoch } },
            },
            nodes,
            revision
        );
}
