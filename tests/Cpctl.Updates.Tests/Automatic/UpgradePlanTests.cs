using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Checks;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Upgrades;
using Cpctl.Updates.Automatic;

namespace Cpctl.Updates.Tests.Automatic;

[Trait("Category", "Unit")]
public sealed class UpgradePlanTests
{
    private static readonly string[] Names = ["cp1", "cp2", "cp3"];

    [Theory]
    [InlineData("v1.20.2", "v1.20.3", "3.4.23", "3.4.23", null)]
    [InlineData("v1.20.2", "v1.21.0", "3.4.23", "3.5.30", null)]
    [InlineData("v1.20.3", "v1.20.2", "3.5.30", "3.5.30", null)]
    [InlineData("v1.20.2", "v1.22.0", "3.4.23", "3.4.23", "spec.version: can't skip from v1.20.2 to v1.22.0")]
    [InlineData("v1.21.0", "v1.20.2", "3.4.23", "3.4.23", "spec.version: can't go back from v1.21.0 to v1.20.2")]
    [InlineData("v1.20.2", "v1.20.2", "3.4.23", "3.6.11", "spec.etcd.version: can't skip from 3.4.23 to 3.6.11")]
    [InlineData("v1.20.2", "v1.20.2", "3.5.30", "3.4.23", "spec.etcd.version: can't go back from 3.5.30 to 3.4.23")]
    [InlineData("v1.33.0", "v1.33.0", "3.6.11", "3.5.30", null)]
    [InlineData("v1.36.2", "v1.36.2", "3.7.1", "3.6.11", null)]
    [InlineData("v1.36.2", "v1.36.2", "3.7.1", "3.5.30", "spec.etcd.version: can't skip from 3.7.1 back to 3.5.30")]
    [InlineData("v1.36.2", "v1.36.2", "3.7.1", "", "spec.etcd.version: is absent, which would downgrade etcd from 3.7.1 to 3.6.11-0")]
    [InlineData("v1.20.2", "v1.20.2", "3.5.16", "3.6.11", "spec.etcd.version: etcd 3.5.16 can't be changed to 3.6.11")]
    [InlineData("v1.20.2", "v1.20.2", "3.4.23", "3.5.1", "spec.etcd.version: etcd 3.5.1 can lose data")]
    public void Of_Versions_AllowedOrRefusedWithTheReason(string from, string to, string etcdFrom, string etcdTo, string? refusal)
    {
        var plan = UpgradePlan.Of(Facts(Spec(to, etcdTo), Spec(from, etcdFrom)));

        Assert.Equal(refusal is null, plan.IsPossible);
        var refused = plan
            .Findings.Where(finding => finding.Severity == Severity.Error)
            .Select(finding => $"{finding.About}: {finding.What}")
            .ToArray();
        Assert.Equal(refusal is null ? 0 : 1, refused.Length);
        Assert.All(refused, text => Assert.StartsWith(refusal!, text, StringComparison.Ordinal));
    }

    [Fact]
    public void Of_MiddleOfAnUpgrade_IsMeasuredFromTheOldestNode()
    {
        var (old, now) = (Spec("v1.20.2", "3.4.23"), Spec("v1.21.0", "3.5.30"));

        Assert.True(UpgradePlan.Of(Facts(old, now, old)).IsPossible, "back to what another node still runs");
        Assert.False(UpgradePlan.Of(Facts(Spec("v1.22.0", "3.5.30"), now, old)).IsPossible, "the step after the next");
        Assert.False(UpgradePlan.Of(Facts(old, now)).IsPossible, "back when every node has arrived");
    }

    [Fact]
    public void Of_MiddleOfADowngrade_AllowsBothReleasesAndNoThird()
    {
        var (newer, older) = (Spec("v1.36.2", "3.7.1"), Spec("v1.36.2", "3.6.11"));

        Assert.True(UpgradePlan.Of(Facts(older, older, newer)).IsPossible);
        Assert.True(UpgradePlan.Of(Facts(newer, older, newer)).IsPossible);
        Assert.False(UpgradePlan.Of(Facts(Spec("v1.36.2", "3.5.30"), older, newer)).IsPossible);
    }

    [Fact]
    public void Of_Components_SayFromWhereToWhereAndOnWhichNodes()
    {
        var plan = UpgradePlan.Of(Facts(Spec("v1.20.3", "3.5.30"), Spec("v1.20.2", "3.4.23")));

        var etcd = plan.Components.Single(change => change.Component == ComponentNames.Etcd);
        Assert.Equal(("3.4.23", "3.5.30", true), (Assert.Single(etcd.From), etcd.To, etcd.Changes));
        Assert.Equal(Names, etcd.Nodes);
        Assert.Null(plan.Components.Single(change => change.Component == ComponentNames.Kubelet).To);
        Assert.True(plan.ChangesAnything);
        Assert.False(UpgradePlan.Of(Facts(Spec("v1.20.2", "3.4.23"), Spec("v1.20.2", "3.4.23"))).ChangesAnything);
    }

    [Fact]
    public void Of_KubeletsFromImages_FollowExceptThoseOfAPoolThatKeepsItsOwn()
    {
        var source = new KubeletSpec { Source = new KubeletSourceSpec { Type = KubeletSourceSpec.ImageType } };
        var facts = Facts(Spec("v1.21.0", "3.4.23") with { Kubelet = source }, Spec("v1.20.2", "3.4.23"));

        var plan = PlanOn(facts, [facts.Nodes[0], facts.Nodes[1], facts.Nodes[2] with { Pool = "own" }]);

        var kubelets = plan.Components.Where(change => change.Component == ComponentNames.Kubelet).ToArray();
        Assert.Equal(["v1.21.0: cp1, cp2", ": cp3"], kubelets.Select(change => $"{change.To}: {string.Join(", ", change.Nodes)}"));
        Assert.Contains(plan.Images, image => image.Image == "registry.k8s.io/kubelet:v1.21.0");
        Assert.DoesNotContain(plan.Findings, finding =>
            finding.About!.Contains("cp1", StringComparison.Ordinal) && finding.What.Contains("stays", StringComparison.Ordinal)
        );
    }

    [Fact]
    public void Of_Images_ArePresentMissingOrUnknown()
    {
        var facts = Facts(Spec("v1.20.2", "3.5.30"), Spec("v1.20.2", "3.4.23"));
        var images = new[] { "registry.k8s.io/etcd:3.5.30" };
        var having = facts.Nodes[0] with { Images = images, NamesAllImages = true };
        var lacking = facts.Nodes[1] with { NamesAllImages = true };

        var plan = PlanOn(facts, [having, lacking, facts.Nodes[2]]);

        Assert.Equal([true, false, null], plan.Images.Where(image => image.Image == images[0]).Select(image => image.Present));
        Assert.Contains(plan.Findings, finding =>
            finding.Severity == Severity.Notice && finding.About == images[0] && finding.What.Contains("cp2", StringComparison.Ordinal)
        );
    }

    /// <summary>Kubelets name an image that was pulled by its digest without the tag.</summary>
    [Fact]
    public void Of_ImageWithTagAndDigest_IsFoundByItsDigest()
    {
        var wanted = Spec("v1.20.2", "3.5.30");
        wanted.Images.ApiServer = "registry.k8s.io/kube-apiserver:v1.20.2@sha256:5f1e";
        var facts = Facts(wanted, Spec("v1.20.2", "3.5.30"));

        var plan = PlanOn(facts, [facts.Nodes[0] with { Images = ["registry.k8s.io/kube-apiserver@sha256:5f1e"], NamesAllImages = true }]);

        Assert.True(plan.Images.Single(image => image.Image == wanted.Images.ApiServer).Present);
    }

    [Fact]
    public void Of_UpgradeWithAnImageOfTheVersionBefore_IsRefused()
    {
        var wanted = Spec("v1.21.0", "3.5.30");
        wanted.Images.ApiServer = "registry.k8s.io/kube-apiserver:v1.20.2@sha256:5f1e";

        var refused = Assert.Single(UpgradePlan.Of(Facts(wanted, Spec("v1.20.2", "3.5.30"))).Findings, finding =>
            finding.Severity == Severity.Error
        );

        Assert.Equal("spec.images.apiServer", refused.About);
    }

    [Fact]
    public void Of_MissingImageOfKubeProxy_SaysWhenItIsPulled()
    {
        var wanted = Spec("v1.20.3", "3.5.30") with { KubeProxy = new KubeProxySpec { Enabled = true } };
        var facts = Facts(wanted, Spec("v1.20.2", "3.5.30"));

        var plan = PlanOn(facts, facts.Nodes.Select(node => node with { NamesAllImages = true }));

        Assert.Contains(
            "after the upgrade of the API servers",
            Assert.Single(plan.Findings, finding => finding.About == "registry.k8s.io/kube-proxy:v1.20.3").What,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Of_KubeletThatDoesNotFit_IsRefusedWithItsNode()
    {
        var facts = Facts(Spec("v1.23.0", "3.5.30"), Spec("v1.22.0", "3.5.30"));

        var plan = PlanOn(facts, [.. facts.Nodes.Take(2).Select(node => node with { Kubelet = "v1.22.0" }), facts.Nodes[2]]);

        var refusal = Assert.Single(plan.Findings, finding => finding.Severity == Severity.Error);
        Assert.Equal("spec.version", refusal.About);
        Assert.Contains("the kubelet of cp3 is too old", refusal.What, StringComparison.Ordinal);
    }

    /// <summary>One built by hand, as Kubernetes' own Makefile leaves it without a tag.</summary>
    [Fact]
    public void Of_KubeletWithoutARelease_IsAWarningWithItsNode()
    {
        var facts = Facts(Spec("v1.20.3", "3.5.30"), Spec("v1.20.2", "3.5.30"));

        var plan = PlanOn(facts, [.. facts.Nodes.Take(2), facts.Nodes[2] with { Kubelet = "v0.0.0-master+$Format:%H$" }]);

        Assert.Contains(plan.Findings, finding =>
            finding is { Severity: Severity.Warning, About: "cp3" } && finding.What.Contains("not a release", StringComparison.Ordinal)
        );
        Assert.True(plan.IsPossible);
    }

    [Fact]
    public void Of_ApiThatGoesAndIsUsed_IsAWarningWithWhatToUseInstead()
    {
        var api = RemovedApiTable.All.Single(api => api is { ApiVersion: "networking.k8s.io/v1beta1", Resource: "ingresses" });
        var facts = Facts(Spec("v1.22.0", "3.5.30"), Spec("v1.21.0", "3.5.30"));

        var plan = UpgradePlan.Of(facts with { ApiUses = [new RemovedApiUsage(api, 3, Requested: true)] });

        var warning = Assert.Single(plan.Findings, finding => finding.Severity == Severity.Warning);
        Assert.Contains("3 objects were written in it, and clients request it", warning.What, StringComparison.Ordinal);
        Assert.Contains("networking.k8s.io/v1", warning.Remedy, StringComparison.Ordinal);
        Assert.True(plan.IsPossible);
        Assert.DoesNotContain(UpgradePlan.Of(facts with { ApiUses = [new RemovedApiUsage(api, 0, Requested: false)] }).Findings, finding =>
            finding.Severity == Severity.Warning
        );
    }

    [Fact]
    public void Of_KnownFaultOfTheTarget_IsAWarning() =>
        Assert.Contains(UpgradePlan.Of(Facts(Spec("v1.20.2", "3.5.16"), Spec("v1.20.2", "3.4.23"))).Findings, finding =>
            finding.Severity == Severity.Warning && finding.What.Contains("does not store learner promotions", StringComparison.Ordinal)
        );

    [Fact]
    public void Of_KubeletFieldThatTheTargetLacksOrDoesNotHaveYet_IsRefusedOrAWarning()
    {
        var settings = new KubeletSpec
        {
            Configuration = JsonNode.Parse("""{"logging": {"sanitization": true}, "crashLoopBackOff": {}}""")!.AsObject(),
        };

        var plan = UpgradePlan.Of(
            Facts(Spec("v1.24.0", "3.5.30") with { Kubelet = settings }, Spec("v1.23.0", "3.5.30") with { Kubelet = settings })
        );

        Assert.Contains(plan.Findings, finding =>
            finding is { Severity: Severity.Error, About: "spec.kubelet.logging.sanitization" }
            && finding.What.StartsWith("v1.24 removed this field", StringComparison.Ordinal)
        );
        Assert.Contains(plan.Findings, finding => finding is { Severity: Severity.Warning, About: "spec.kubelet.crashLoopBackOff" });
    }

    [Theory]
    [InlineData("v1.37.0", "v1.38.0", "containerd://1.7.27", "containerd 1.7.27 is too old for the kubelet of v1.38")]
    [InlineData("v1.37.0", "v1.38.0", "containerd://2.0.4", null)]
    [InlineData("v1.36.2", "v1.37.0", "containerd://1.7.27", null)]
    public void Of_ContainerdThatTheNextKubeletDoesNotTake_IsAWarning(string from, string to, string runtime, string? expected)
    {
        var facts = Facts(Spec(to, "3.6.11"), Spec(from, "3.6.11"));

        var plan = PlanOn(facts, facts.Nodes.Select(node => node with { Runtime = runtime }));

        Assert.Equal(
            expected is null ? [] : [$"cp1, cp2, cp3: {expected}"],
            plan.Findings.Select(finding => $"{finding.About}: {finding.What}")
                .Where(text => text.Contains(": containerd", StringComparison.Ordinal))
        );
    }

    [Theory]
    [InlineData("v1.37.0", "v1.38.0", 2, null, "containerd 1.7.27 is too old")]
    [InlineData("v1.38.0", "v1.38.1", 2, null, null)]
    [InlineData("v1.34.3", "v1.35.0", 1, null, "cgroup version 1")]
    [InlineData("v1.34.3", "v1.35.0", 1, false, null)]
    [InlineData("v1.34.3", "v1.35.0", null, null, null)]
    [InlineData("v1.33.4", "v1.34.3", 1, null, null)]
    public void Of_MachineOnWhichTheNextKubeletStops_BlocksOnlyAnAutomaticUpdate(
        string from,
        string to,
        int? cgroups,
        bool? failCgroupV1,
        string? obstacle
    )
    {
        var kubelet = failCgroupV1 is null ? null : new KubeletSpec { Configuration = new() { ["failCgroupV1"] = failCgroupV1 } };
        var facts = Facts(Spec(to, "3.6.11") with { Kubelet = kubelet }, Spec(from, "3.6.11"));

        var plan = PlanOn(
            facts,
            facts.Nodes.Select(node => node with { Kubelet = from, Runtime = "containerd://1.7.27", CgroupVersion = cgroups })
        );

        Assert.True(plan.IsPossible);
        Assert.Equal(
            obstacle is null ? [] : [true],
            UpdateBlockerFinder.Of(plan).Select(one => one.Message.Contains(obstacle ?? "", StringComparison.Ordinal))
        );
    }

    [Theory]
    [InlineData("v1.36.2", true)]
    [InlineData("v1.37.0", false)]
    public void Of_KubeletFlagOfCadvisor_IsRefusedFrom137On(string to, bool isPossible)
    {
        var kubelet = new KubeletSpec { ExtraArgs = new Dictionary<string, string> { ["containerd"] = "/run/c.sock" } };

        var plan = UpgradePlan.Of(Facts(Spec(to, "3.6.11") with { Kubelet = kubelet }, Spec("v1.36.0", "3.6.11")));

        Assert.Equal(isPossible, plan.Findings.All(finding => finding.About != "spec.kubelet.extraArgs.containerd"));
    }

    [Theory]
    [InlineData("3.5.31", "3.6.14", "upgrade guide asks for 3.5.32", true)]
    [InlineData("3.5.32", "3.6.14", "upgrade guide", false)]
    [InlineData("3.6.11", "3.6.11", "etcd 3.6.14 has security fixes", true)]
    [InlineData("3.6.14", "3.7.1", "security fixes", false)]
    public void Of_EtcdBehindUpstreamsAdvice_SaysSoAndIsPossible(string from, string to, string text, bool isSaid)
    {
        var plan = UpgradePlan.Of(Facts(Spec("v1.34.3", to), Spec("v1.34.3", from)));

        Assert.Equal(isSaid, plan.Findings.Any(finding => finding.What.Contains(text, StringComparison.Ordinal)));
        Assert.Empty(UpdateBlockerFinder.Of(plan));
    }

    [Fact]
    public void Of_TwoMembers_SaysThatTheRolloutWaits()
    {
        var facts = Facts(Spec("v1.20.2", "3.5.30"), Spec("v1.20.2", "3.4.23"));

        var plan = PlanOn(facts, facts.Nodes.Take(2));

        Assert.Contains(plan.Findings, finding =>
            finding.Severity == Severity.Warning && finding.What.Contains("the rollout waits", StringComparison.Ordinal)
        );
    }

    [Theory]
    [InlineData(20, 21, 0)]
    [InlineData(21, 22, 23)]
    [InlineData(24, 25, 7)]
    [InlineData(31, 32, 2)]
    public void RemovedApis_OfOneStep_AreThoseOfTheGuide(int from, int to, int count) =>
        Assert.Equal(count, RemovedApiTable.Between(from, to).Count());

    private static UpgradePlan PlanOn(UpgradePlanInputs facts, IEnumerable<UpgradeNode> nodes) =>
        UpgradePlan.Of(facts with { Nodes = [.. nodes] });

    private static ControlPlaneSpec Spec(string version, string etcd) =>
        new()
        {
            Version = version,
            Etcd = new EtcdSpec { Version = etcd },
        };

    private static UpgradePlanInputs Facts(ControlPlaneSpec wanted, params ControlPlaneSpec[] running) =>
        new()
        {
            Wanted = wanted,
            Running = running,
            Nodes =
            [
                .. Names.Select(
                    (name, i) =>
                        new UpgradeNode
                        {
                            Name = name,
                            Kubernetes = running[i % running.Length].Version,
                            Etcd = running[i % running.Length].EtcdVersion,
                            Kubelet = "v1.20.2",
                        }
                ),
            ],
        };
}
