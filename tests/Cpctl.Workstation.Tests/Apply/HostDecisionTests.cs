using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;
using Cpctl.StaticPods.Rollouts;
using Cpctl.StaticPods.Upgrades;
using Cpctl.Workstation.Apply;
using Cpctl.Workstation.Files;
using Cpctl.Workstation.Hosts;
using Cpctl.Workstation.OnNode;
using Cpctl.Workstation.Recover;
using Cpctl.Workstation.Ssh;
using Cpctl.Workstation.Tests.Hosts;

namespace Cpctl.Workstation.Tests.Apply;

/// <summary>What apply and recover decide from the facts of hosts.</summary>
[Trait("Category", "Unit")]
public sealed class HostDecisionTests
{
    private static readonly ControlPlaneSpec Spec = new() { ControlPlaneEndpoint = "lb:6443" };
    private static readonly RolloutReport Complete = new(2, RolloutPhase.Complete, "", Paused: false, []);

    [Fact]
    public void Fleet_ANodeOfAClusterAtAnotherEndpoint_StopsTheCommand()
    {
        Assert.Null(HostCompatibility.Objection([Bare(1), Node(2)], Spec));
        Assert.Contains("other:6443", HostCompatibility.Objection([Bare(1), Node(2, "other:6443")], Spec)!.Why, StringComparison.Ordinal);
    }

    [Fact]
    public void Fleet_TheEndpointMayMove_StopsOnlyForASecondCluster()
    {
        Assert.Null(HostCompatibility.Objection([Node(1, "other:6443")], Spec, movesEndpoint: true));
        Assert.NotNull(HostCompatibility.Objection([Node(1), Node(2, cluster: Guid.AllBitsSet)], Spec, movesEndpoint: true));
    }

    [Theory]
    [InlineData(1, "10.0.0.10", "10.0.0.11", true)]
    [InlineData(1, "10.0.0.10", "10.0.0.10", false)]
    [InlineData(1, null, "10.0.0.11", false)]
    [InlineData(2, "10.0.0.10", "10.0.0.11", false)]
    public void Endpoint_TheFileDropsItsVirtualAddress_OnlyASingleNodeLeavesIt(int nodes, string? used, string written, bool leaves)
    {
        var found = new ClusterResponse([.. Enumerable.Range(1, nodes).Select(number => Voter(number))], [], [], false, false)
        {
            VirtualEndpoint = used,
        };

        Assert.Equal(leaves, ClusterSpecApplier.LeavesVirtualAddress(found, new() { VirtualIP = new() { Address = written } }));
    }

    [Theory]
    [InlineData("v1.20.3", "v1.20.2", true, "v1.20.3")]
    [InlineData("v1.20.1", "v1.20.2", false, "v1.20.1")]
    [InlineData("v1.20.1", "v1.20.2", true, "v1.20.2")]
    [InlineData("v1.20.1", null, true, "v1.20.1")]
    public void Version_IsTheFiles_UnlessAnUpdateWentBeyondIt(string written, string? running, bool updates, string expected) =>
        Assert.Equal(expected, ClusterSpecApplier.VersionOf(new() { Version = written, Updates = updates ? new() : null }, running));

    [Theory]
    [InlineData("v1.33.5", RolloutPhase.Pending)]
    [InlineData("v1.34.3", RolloutPhase.Complete)]
    [InlineData(null, RolloutPhase.Complete)]
    public void Rollout_AKubeletWasStaged_IsCompleteOnlyWhenEveryNodeRunsIt(string? second, RolloutPhase expected)
    {
        NodeInfo[] staged = [Voter(1) with { Kubelet = "v1.34.3" }, Voter(2) with { Kubelet = second }];

        Assert.Equal(expected, ClusterSpecApplier.WithKubelets(Complete, staged, "v1.34.3").Phase);
    }

    [Theory]
    [InlineData("v1.34.3", TrialPhases.RollingOut, RolloutPhase.Pending)]
    [InlineData("v1.34.3", TrialPhases.Running, RolloutPhase.Complete)]
    [InlineData("v1.34.3", TrialPhases.Undone, RolloutPhase.Failed)]
    [InlineData("v1.34.3", TrialPhases.Committed, null)]
    [InlineData("v1.33.4", TrialPhases.Undone, null)]
    public void Rollout_OfATrial_EndsWhenItRunsOrIsUndone(string wanted, string phase, RolloutPhase? expected)
    {
        var trial = new UpgradeTrialStatus { Version = "v1.34.3", Phase = phase };

        Assert.Equal(expected, ClusterSpecApplier.WithTrial(Complete, trial, wanted)?.Phase);
    }

    [Theory]
    [InlineData("r/a:1", "sha256:1", false)]
    [InlineData("r/a:1", null, false)]
    [InlineData("r/a:1", "sha256:2", true)]
    [InlineData("r/a:2", "sha256:1", true)]
    public void Images_AnArchivesImage_IsLackingUnlessNameAndDigestAreListed(string name, string? digest, bool lacks)
    {
        const string listed = "REF   TYPE     DIGEST   SIZE\nr/a:1 manifest sha256:1 1.0 MiB\n";

        Assert.Equal(lacks, UpgradeStaging.Lacks(listed, [(name, digest)]));
    }

    [Theory]
    [InlineData("writes would stop (set spec.rollout.allowOutage to accept that)", 2, false, true)]
    [InlineData("writes would stop (set spec.rollout.allowOutage to accept that)", 2, true, false)]
    [InlineData("writes would stop (set spec.rollout.allowOutage to accept that)", 3, false, false)]
    [InlineData("cp2 is not healthy", 2, false, false)]
    public void Rollout_WaitsForAnOutage_IsADeadlockUntilItIsAllowedOrANodeJoins(string reason, int nodes, bool allows, bool isDeadlock)
    {
        var cluster = new ControlPlane { Status = new() { Gate = new() { Waiting = [new() { Node = "cp1", WaitsFor = reason }] } } };
        cluster.Spec.Rollout.AllowOutage = allows;

        Assert.Equal(isDeadlock, WorkstationRequestHandler.DeadlockOf(cluster, nodes) is not null);
    }

    [Fact]
    public void Roles_TwoNodesSwap_ThePromotionComesFirstAndAnUnprovenClaimChangesNothing()
    {
        var (demoted, promoted, unproven) = (Host(1, NodeRole.Worker), Node(2), Host(3, NodeRole.Worker));
        (demoted.Facts, demoted.IsPromoted, unproven.Facts) = (Node(1).Facts, true, Node(3).Facts);
        promoted.Facts = promoted.Facts! with { Node = promoted.Facts.Node! with { Role = NodeRole.Worker } };

        Assert.Equal([promoted, demoted], NodeMembershipPlan.InOtherRole([demoted, promoted, unproven, Node(4), Bare(5)]));
    }

    [Theory]
    [InlineData("10.0.0.9:6443", NodeRole.Worker, "give the file's first control-plane host that address")]
    [InlineData("[fd00::9]:6443", NodeRole.Worker, "give the file's first control-plane host that address")]
    [InlineData("other:6443", NodeRole.Worker, "if it is the same cluster, write its endpoint")]
    [InlineData("10.0.0.9:6443", NodeRole.ControlPlane, "if it is the same cluster, write its endpoint")]
    public void Fleet_ASurvivorHasAnotherEndpoint_AdvisesNoneThatARestoreReplaces(string endpoint, NodeRole role, string advice)
    {
        var survivor = Host(2, role);
        survivor.Facts = Node(2, endpoint).Facts;

        Assert.Contains(advice, HostCompatibility.Objection([Bare(1), survivor], new ControlPlaneSpec())!.Why, StringComparison.Ordinal);
    }

    [Fact]
    public void Fleet_NodesOfTwoClustersAtOneEndpoint_StopTheCommand() =>
        Assert.NotNull(HostCompatibility.Objection([Node(1), Node(2, cluster: Guid.AllBitsSet)], Spec));

    [Theory]
    [InlineData("machine=m1", "the machine id")]
    [InlineData("hostname=CP1", "the name")]
    [InlineData("address=10.0.0.1", "the address")]
    [InlineData("kubelet-configured=yes", "cpctl does not manage")]
    public void Fleet_ABareHostThatConflicts_StopsTheCommand(string fact, string why) =>
        Assert.Contains(why, HostCompatibility.Objection([Node(1), Bare(2, fact)], Spec)!.Why, StringComparison.Ordinal);

    [Theory]
    [InlineData(30, null)]
    [InlineData(300, "it is 300 s ahead of this machine's")]
    [InlineData(-300, "it is 300 s behind this machine's")]
    public void Unfit_AClockThatDiffers_IsToleratedForAMinute(int seconds, string? why) =>
        Assert.Equal(why, HostCompatibility.Unfit(Bare(1, $"time={seconds}"))?.Why);

    [Fact]
    public void Create_AnySignOfAnExistingCluster_IsRefused()
    {
        Assert.Null(ClusterApply.ObjectionToCreate([Bare(1), Bare(2, "begun=bootstrap")], null));
        Assert.NotNull(ClusterApply.ObjectionToCreate([Bare(1), Silent(2)], null));
        Assert.NotNull(ClusterApply.ObjectionToCreate([Bare(1), Bare(2, "begun=join")], null));
        Assert.NotNull(ClusterApply.ObjectionToCreate([Bare(1)], "cluster.kubeconfig"));
    }

    [Fact]
    public void Members_AWipedHost_ReplacesItsMemberWithoutPrune()
    {
        var plan = NodeMembershipPlan.Of([Node(1), Bare(2)], [Voter(1), Voter(2, isHealthy: false)], _ => false);

        Assert.Equal("cp2", Assert.Single(Assert.Single(plan.Joins).Replaces).Name);
        Assert.Empty(plan.Unlisted);
    }

    [Theory]
    [InlineData("10.0.0.2", "cp2", "10.0.0.2")]
    [InlineData("10.0.9.9", "cp2.dc1.example", "10.1.0.2")]
    public void Members_AWipedHostOfAnEarlierRelease_KeepsItsNameAndAddress(string memberIp, string name, string ip)
    {
        var host = Bare(2, "hostname=cp2.dc1.example\naddresses=10.0.0.2 10.1.0.2");
        host.ChosenIp = "10.1.0.2";

        NodeMembershipPlan.RecognizeWiped([Node(1), host], [new("cp1", "10.0.0.1"), new("cp2", memberIp)]);

        Assert.Equal([$"--node-name={name}", $"--node-ip={ip}"], host.Naming);
    }

    [Theory]
    [InlineData("addresses=10.0.0.2 ", false)]
    [InlineData("addresses=10.0.0.2 10.1.0.2 ", true)]
    [InlineData("hostname=cp2.dc1.example", true)]
    public void Restore_AHostWithAChoiceOfNamesOrAddresses_NeedsTheBackupsNodes(string facts, bool needs) =>
        Assert.Equal(needs, NodeMembershipPlan.MayHaveHadAnotherNaming(Bare(2, facts)));

    [Fact]
    public void Naming_ANodeOfAnEarlierRelease_IgnoresTheNewDefaults()
    {
        var host = Node(2);
        (host.Facts, host.ChosenIp) = (Bare(2, "hostname=cp2.dc1.example").Facts! with { Node = host.Facts!.Node }, "10.1.0.2");

        Assert.Equal(["--node-name=cp2", "--node-ip=10.0.0.2"], host.Naming);
    }

    [Theory]
    [InlineData("Specify one of these with --node-ip: 10.0.0.1", false, "Specify one of these with hosts[].nodeIP: 10.0.0.1")]
    [InlineData("Correct it. Nothing was changed.", false, "Correct it. Nothing was changed.")]
    [InlineData("Correct it. Nothing was changed.", true, "Correct it.")]
    public void Remedy_OfANodesCommand_FitsTheFileAndTheRun(string remedy, bool hasChanged, string expected) =>
        Assert.Equal(expected, ClusterFileRemedyText.Of(remedy, hasChanged));

    [Fact]
    public void Members_ADeadAndALiveWorkerArePruned_TheDeadOneGoesFirst()
    {
        var live = new NodeInfo("w1", "10.0.1.1", false, false, true) { IsReady = true };
        NodeInfo[] members = [Voter(1), live, new("w2", "10.0.1.2", false, false, false)];

        Assert.Equal(["w2", "w1"], NodeMembershipPlan.Of([Node(1)], members, _ => true).RemovedLast.Select(member => member.Name));
    }

    [Fact]
    public void Members_AnUnfinishedJoin_ContinuesAndRemovesNothing() =>
        Assert.Empty(
            Assert.Single(NodeMembershipPlan.Of([Node(1), Bare(2, "begun=join")], [Voter(1), Voter(2, false)], _ => true).Joins).Replaces
        );

    [Fact]
    public void Members_ABareHostWithTheNameOfALiveNode_DoesNotReplaceIt()
    {
        var plan = NodeMembershipPlan.Of([Node(1), Bare(3, "hostname=cp2")], [Voter(1), Voter(2)], _ => true);

        Assert.Equal((0, 0, 1), (plan.Joins.Count, plan.RemovedFirst.Count, plan.Blocked.Count));
    }

    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 1)]
    public void Members_AWorkerReportsTheAddressOfAControlPlaneNode_ReplacesItOnlyIfItIsLost(bool isHealthy, int replaced)
    {
        var worker = Host(9, NodeRole.Worker);
        worker.Facts = Bare(9, "address=10.0.0.2").Facts;

        var plan = NodeMembershipPlan.Of([Node(1), worker], [Voter(1), Voter(2, isHealthy)], _ => false);

        Assert.Equal(replaced, Assert.Single(plan.Joins).Replaces.Count);
    }

    [Fact]
    public void Members_Prune_RemovesLostNodesBeforeTheJoinsAndLiveOnesAfter()
    {
        NodeInfo[] members = [Voter(1), Voter(2), Voter(3, isHealthy: false)];

        var pruned = NodeMembershipPlan.Of([Node(1), Bare(4)], members, _ => true);
        var kept = NodeMembershipPlan.Of([Node(1), Bare(4)], members, _ => false);

        Assert.Equal(
            ("cp3", "cp2", 1),
            (Assert.Single(pruned.RemovedFirst).Name, Assert.Single(pruned.RemovedLast).Name, pruned.Joins.Count)
        );
        Assert.Equal((0, 0, 0), (kept.RemovedFirst.Count, kept.RemovedLast.Count, kept.Joins.Count));
    }

    [Fact]
    public void Members_ASilentHostThatCouldBeAnyNode_PreventsPruning()
    {
        var plan = NodeMembershipPlan.Of([Node(1), Silent(9)], [Voter(1), Voter(2, isHealthy: false)], _ => true);

        Assert.Equal((1, 0, 0), (plan.Unlisted.Count, plan.RemovedFirst.Count, plan.RemovedLast.Count));
    }

    [Fact]
    public void Survivors_ANodeWhoseConnectionDropped_StopsTheRecovery()
    {
        var dropped = Node(2);
        dropped.Fail(SshErrorTranslator.NotConnected("Connection reset by peer"));

        HostInventoryBuilder.RequireExamined([Node(1), Silent(3)]);
        Assert.Throws<CpctlException>(() => HostInventoryBuilder.RequireExamined([Node(1), dropped]));
    }

    [Fact]
    public void File_NamesABucket_ReplacesTheDirectoryOfANewCluster()
    {
        var written = Fields("backup: {destination: {s3: {bucket: b}}}");
        ClusterFileApplier.DropAlternatives(written);

        var merged = KubectlApplyPrediction.Merge(Fields("backup: {destination: {directory: /srv}}"), written, null);

        Assert.Equal("""{"s3":{"bucket":"b"}}""", merged["backup"]!["destination"]!.ToJsonString());
    }

    [Fact]
    public void ConfigMap_LosesAKey_IsPreviewedWithoutIt()
    {
        var stored = ClusterFileApplier.WithItsKeysNoted(Fields("{metadata: {name: m}, data: {a: x, b: z}}"));
        var last = StrictJson.Parse((string)stored["metadata"]!["annotations"]![KubectlApplyPrediction.LastAppliedAnnotation]!)!.AsObject();

        var merged = KubectlApplyPrediction.Merge(stored, Fields("{metadata: {name: m}, data: {a: x}}"), last);

        Assert.Equal("""{"a":"x"}""", merged["data"]!.ToJsonString());
    }

    [Fact]
    public void Patch_AFieldThatLeftTheFile_IsRemoved() =>
        Assert.Equal(
            """{"a":{"b":2,"c":null},"d":null}""",
            KubectlApplyPrediction.Patch(Fields("a: {b: 2}"), Fields("{a: {b: 1, c: 1}, d: 1}")).ToJsonString()
        );

    [Theory]
    [InlineData(null, "10.0.0.1", NodeRole.Worker, "^$")]
    [InlineData("10.0.0.1", "", NodeRole.Worker, "^$")]
    [InlineData("10.0.0.9", "10.0.0.1 10.0.0.9", NodeRole.Worker, "keeps 10.0.0.1, .* is 10.0.0.9: .*cpctl reset")]
    [InlineData(null, "10.0.0.9", NodeRole.ControlPlane, "no longer has the node's address 10.0.0.1: .*the node follows")]
    public void Node_AddressDiffersFromTheFileOrTheHost_IsWarnedOf(string? nodeIp, string addresses, NodeRole role, string pattern)
    {
        var facts = HostSurveyResult.Parse($"addresses={addresses}", DateTimeOffset.UnixEpoch) with { Node = Node(1).Facts!.Node };
        var host = new RemoteHost(new HostEntry("host1", role, NodeIP: nodeIp), new SilentProgress()) { Facts = facts };

        Assert.Matches(pattern, HostCompatibility.AddressWarning(host) ?? "");
    }

    private static JsonObject Fields(string yaml) => Yaml.Read(yaml)!.AsObject();

    private static NodeInfo Voter(int number, bool isHealthy = true) => new($"cp{number}", $"10.0.0.{number}", true, true, isHealthy);

    private static RemoteHost Host(int number, NodeRole role = NodeRole.ControlPlane) =>
        new(new HostEntry($"host{number}", role), new SilentProgress());

    private static RemoteHost Silent(int number)
    {
        var host = Host(number);
        host.Fail(SshErrorTranslator.NotConnected("No route to host"));
        return host;
    }

    private static RemoteHost Bare(int number, string facts = "")
    {
        var host = Host(number);
        var printed = $"time=0\nsystemd=yes\nmachine=m{number}\nhostname=cp{number}\naddress=10.0.0.{number}\n{facts}";
        host.Facts = HostSurveyResult.Parse(printed, DateTimeOffset.UnixEpoch);
        return host;
    }

    private static RemoteHost Node(int number, string endpoint = "lb:6443", Guid cluster = default) =>
        Bare(
            number,
            $$"""
            finished=yes
            node={"name":"cp{{number}}","ip":"10.0.0.{{number}}","role":"control-plane","clusterId":"{{cluster}}","endpoint":"{{endpoint}}"}
            """
        );
}
