using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.RevisionStorage;
using Cpctl.TestSupport;
using static Cpctl.TestSupport.StatusSteps;

namespace Cpctl.StaticPods.Tests.Revisions;

[Trait("Category", "Unit")]
public sealed class RevisionControllerTests : IDisposable
{
    private readonly DirectoryInfo _root = TemporaryFolder.Create();
    private readonly FakeCluster _cluster;

    public RevisionControllerTests() => _cluster = new(TestSpecs.Spec()) { Disk = new NodePaths(_root.FullName) };

    private IEnumerable<long> Numbers => _cluster.Revisions().Select(revision => revision.Number);

    public void Dispose() => _root.Delete(recursive: true);

    [Fact]
    public async Task Reconcile_SpecUnchanged_MakesRevision1AndNoOther()
    {
        await _cluster.ReconcileRevisionsAsync();
        Assert.Equal([1], Numbers);

        await _cluster.ReconcileRevisionsAsync();
        Assert.Equal([1], Numbers);
    }

    [Fact]
    public async Task Reconcile_SettingWithoutEffectOnNodes_MakesNone()
    {
        await _cluster.ReconcileRevisionsAsync();
        await _cluster.ReviseAsync(_cluster.ControlPlane.Spec with { Rollout = new RolloutSpec { Paused = true } });

        Assert.Single(_cluster.Revisions());
    }

    [Fact]
    public async Task Reconcile_ThereAndBackAgain_MakesThree()
    {
        await _cluster.ReconcileRevisionsAsync();
        await _cluster.ReviseAsync(Changed("2h"));
        await _cluster.ReviseAsync(TestSpecs.Spec());

        Assert.Equal([1, 2, 3], Numbers);
        Assert.Equal(3, _cluster.Revisions()[2].ComponentRevisions["kube-apiserver"]);
        Assert.Equal(1, _cluster.Revisions()[2].ComponentRevisions["etcd"]);
    }

    /// <summary>A file in Git need not name the release of cpctl: bootstrap has chosen it.</summary>
    [Fact]
    public async Task Reconcile_ReplacedWithoutAnImageOfCpctl_KeepsTheOneThatRuns()
    {
        var images = new ImagesSpec { Cpctl = "registry.example/cpctl:1" };
        var cluster = new FakeCluster(TestSpecs.Spec() with { Images = images })
        {
            Disk = new NodePaths(_root.FullName),
            Facts = TestSpecs.Facts with { CpctlImage = "" },
        };
        await cluster.ReconcileRevisionsAsync();
        cluster.SetSpec(Changed("2h"));

        await cluster.ReconcileRevisionsAsync();

        Assert.Equal(["kube-apiserver"], cluster.Revisions()[^1].Changed);
    }

    private static readonly Dictionary<string, ControlPlaneSpec> RuleBreakers = new(StringComparer.Ordinal)
    {
        ["overlap"] = TestSpecs.Spec() with { Networking = new NetworkingSpec { ServiceSubnet = "10.244.0.0/20" } },
        ["immutable"] = TestSpecs.Spec() with { Networking = new NetworkingSpec { DnsDomain = "other.local" } },
        ["skip"] = TestSpecs.Spec("v1.22.0"),
        ["etcd"] = TestSpecs.Spec() with { Etcd = new EtcdSpec { Version = "3.6.2" } },
    };

    public static TheoryData<string> Rules => [.. RuleBreakers.Keys];

    [Theory]
    [MemberData(nameof(Rules))]
    public async Task Reconcile_SpecThatBreaksARule_MakesNone(string rule)
    {
        await _cluster.ReconcileRevisionsAsync();

        await _cluster.ReviseAsync(RuleBreakers[rule]);

        Assert.Single(_cluster.Revisions());
    }

    [Fact]
    public async Task Reconcile_StepThatAWorkersKubeletIsTooOldFor_WaitsForTheKubelet()
    {
        PutWorker("v1.18.9");
        await _cluster.ReconcileRevisionsAsync();
        _cluster.PutNode("cp1", target: 1, runs: 1);
        await _cluster.ReviseAsync(TestSpecs.Spec("v1.21.0"));
        Assert.Single(_cluster.Revisions());
        await _cluster.ReconcileStatusAsync();
        Assert.Contains(_cluster.ControlPlane.Status!.Conditions, condition =>
            condition is { Type: "SpecValid", Status: "False" }
            && condition.Message!.Contains("the kubelet of w1 is too old", StringComparison.Ordinal)
        );

        PutWorker("v1.19.0");
        await _cluster.ReconcileRevisionsAsync();

        Assert.Equal(2, _cluster.Revisions().Count);
    }

    [Fact]
    public async Task Reconcile_OtherChangeBesideAKubeletThatIsTooOld_MakesARevision()
    {
        await _cluster.ReconcileRevisionsAsync();
        _cluster.PutNode("cp1", target: 1, runs: 1);
        PutWorker("v1.17.0");
        _cluster.SetSpec(Changed("2h"));

        await _cluster.ReconcileRevisionsAsync();

        Assert.Equal(2, _cluster.Revisions().Count);
    }

    [Fact]
    public async Task Reconcile_ManyRevisions_KeepsTenAndThoseInUse()
    {
        for (var i = 1; i <= 14; i++)
        {
            await _cluster.ReviseAsync(Changed($"{i}h"));
            if (i == 2)
                _cluster.PutNode("cp1", target: 2, runs: 2);
        }

        Assert.Equal([2, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14], Numbers);
    }

    [Theory]
    [InlineData("3h")]
    [InlineData(null)] // back to the spec of revision 1
    public async Task Reconcile_NewestDeletedTogetherWithAnEdit_MakesOneWithANewNumber(string? eventTtl)
    {
        await TwoOnNodesAsync();
        await _cluster.DeleteRevisionsAsync(2);

        await _cluster.ReviseAsync(eventTtl is null ? TestSpecs.Spec() : Changed(eventTtl));

        Assert.Equal([1, 3], Numbers);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)] // only the nodes remember the number
    public async Task Reconcile_AllDeleted_NumberingGoesOn(bool isStatusDeleted)
    {
        await TwoOnNodesAsync();
        await _cluster.DeleteRevisionsAsync(1, 2);
        if (isStatusDeleted)
            _cluster.EditControlPlane(cluster => cluster.Status = null);

        await _cluster.ReconcileRevisionsAsync();

        Assert.Equal([3], Numbers);
    }

    [Fact]
    public async Task Reconcile_NewestDeletedBeforeAnyNodeWasTold_StatusRemembersTheNumber()
    {
        await TwoOnNodesAsync();
        await _cluster.ReviseAsync(Changed("3h"));
        await _cluster.ReconcileStatusAsync();
        await _cluster.DeleteRevisionsAsync(3);
        await _cluster.ReconcileRevisionsAsync();

        Assert.Equal([1, 2, 4], Numbers);
    }

    [Fact]
    public async Task Reconcile_AllDeletedAndOnDisk_AreMadeAgainAsTheyWere()
    {
        await TwoOnNodesAsync();
        var before = _cluster.Revisions()[1];
        PutOnDisk(before);
        await _cluster.DeleteRevisionsAsync(1, 2);
        await _cluster.ReconcileRevisionsAsync();
        await _cluster.ReconcileRevisionsAsync();

        var after = Assert.Single(_cluster.Revisions());
        Assert.Equal((2, before.Content.Hash), (after.Number, after.Content.Hash));
        Assert.Equal(before.ComponentRevisions, after.ComponentRevisions);
    }

    [Fact]
    public async Task Reconcile_NewestDeletedTogetherWithAnEditAndOnDisk_OnlyWhatTheEditChangesRestarts()
    {
        await TwoOnNodesAsync();
        PutOnDisk(_cluster.Revisions()[1]);
        await _cluster.DeleteRevisionsAsync(2);
        await _cluster.ReviseAsync(
            _cluster.ControlPlane.Spec with
            {
                Scheduler = new SchedulerSpec { ExtraArgs = new Dictionary<string, string> { ["v"] = "4" } },
            }
        );
        await _cluster.ReconcileRevisionsAsync();

        Assert.Equal([1, 2, 3], Numbers);
        Assert.Equal(["kube-scheduler"], _cluster.Revisions()[2].Changed);
    }

    [Fact]
    public async Task Reconcile_DeletedAndDamagedOnDisk_ANewOneIsMade()
    {
        await TwoOnNodesAsync();
        PutOnDisk(_cluster.Revisions()[1]);
        await File.AppendAllTextAsync(Path.Combine(_cluster.Disk.Revision(2), "revision.json"), "torn", Cancellation);
        await _cluster.DeleteRevisionsAsync(2);
        await _cluster.ReconcileRevisionsAsync();

        Assert.Equal([1, 3], Numbers);
    }

    [Fact]
    public async Task Reconcile_ItsLabelWasTakenAway_GetsItBack()
    {
        await TwoOnNodesAsync();
        var secret = _cluster.Kubernetes.Get(ResourceTypes.Secrets, RevisionSecret.Namespace, "revision-2");
        secret.Metadata.Labels = null;
        _cluster.Kubernetes.Put(ResourceTypes.Secrets, secret);
        await _cluster.ReconcileRevisionsAsync();

        Assert.Equal([1, 2], Numbers);
        Assert.NotNull(_cluster.Kubernetes.Get(ResourceTypes.Secrets, RevisionSecret.Namespace, "revision-2").Metadata.Labels);
    }

    /// <summary>Nothing shows it to the cache: it would stand in the way of the next revision for ever.</summary>
    [Theory]
    [InlineData("Opaque", "junk")]
    [InlineData(RevisionSecret.Type, "junk")]
    public async Task Reconcile_SomethingElseHasTheNextName_IsRemovedAndTheRevisionIsMade(string type, string content)
    {
        await TwoOnNodesAsync();
        _cluster.Kubernetes.Put(
            ResourceTypes.Secrets,
            new Secret
            {
                Metadata = new ObjectMeta { Name = "revision-3", Namespace = RevisionSecret.Namespace },
                Type = type,
                Data = new Dictionary<string, byte[]>(StringComparer.Ordinal)
                {
                    ["revision"] = System.Text.Encoding.UTF8.GetBytes(content),
                },
            }
        );
        await _cluster.ReviseAsync(Changed("3h"));
        await _cluster.ReconcileRevisionsAsync();

        Assert.Equal([1, 2, 3], Numbers);
        var told = await _cluster.Kubernetes.ListAsync(ResourceTypes.Events, null, null, Cancellation);
        Assert.Contains(told.Items, one =>
            one.Reason == "RevisionRefused" && one.Message!.Contains("revision-3", StringComparison.Ordinal)
        );
    }

    private void PutOnDisk(Revision revision)
    {
        Directory.CreateDirectory(_cluster.Disk.Revision(revision.Number));
        File.WriteAllBytes(Path.Combine(_cluster.Disk.Revision(revision.Number), "revision.json"), RevisionJson.Write(revision));
    }

    /// <summary>Sets up a cluster in which revision 2 runs on two nodes, and the status says so.</summary>
    private async Task TwoOnNodesAsync()
    {
        await _cluster.ReconcileRevisionsAsync();
        await _cluster.ReviseAsync(Changed("2h"));
        _cluster.PutNode("cp1", target: 2, runs: 2);
        _cluster.PutNode("cp2", target: 2, runs: 2);
        await _cluster.ReconcileStatusAsync();
    }

    private void PutWorker(string kubelet) =>
        _cluster.Kubernetes.Put(
            ResourceTypes.Nodes,
            new KubeNode
            {
                Metadata = new ObjectMeta { Name = "w1" },
                Status = new KubeNodeStatus { NodeInfo = new NodeSystemInfo { KubeletVersion = kubelet } },
            }
        );
}
