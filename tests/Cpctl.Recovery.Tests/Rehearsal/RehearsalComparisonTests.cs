using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Recovery.Objects;
using Cpctl.Recovery.Rehearsal;

namespace Cpctl.Recovery.Tests.Rehearsal;

[Trait("Category", "Unit")]
public sealed class RehearsalComparisonTests
{
    private const string Master = "node-role.kubernetes.io/master";
    private const string Successor = "node-role.kubernetes.io/control-plane";

    private static readonly ObjectName Web = new("services", "shop", "web");

    [Theory]
    [InlineData("a", "b", "RollingUpdate", "Rollout True statefulsets.apps shop/db")]
    [InlineData("a", "b", "OnDelete", "Rollout False statefulsets.apps shop/db")]
    [InlineData("a", "a", "RollingUpdate", "")]
    [InlineData("b", "c", "RollingUpdate", "")]
    public void Of_NewUpdateRevision_CountsOnlyWithoutTheControl(string control, string candidate, string strategy, string expected)
    {
        ApiObject[] before = [Set("a"), Pod("db-0", "StatefulSet", "db")];

        Assert.Equal(expected, Findings(Copy(before, Set(control), before[1]), Copy(before, Set(candidate), before[1])));

        ApiObject Set(string revision) =>
            Item(
                "statefulsets.apps",
                "db",
                $"'spec':{{'updateStrategy':{{'type':'{strategy}'}}}},'status':{{'updateRevision':'{revision}'}}"
            );
    }

    [Theory]
    [InlineData(2, 2, "")]
    [InlineData(1, 1, "")]
    [InlineData(2, 0, "Rollout True daemonsets.apps shop/proxy")]
    public void Of_DaemonSet_RollsOutOnlyIfPodsBecomeOutdated(int current, int updated, string expected)
    {
        ApiObject[] before = [Set(2, 2), Pod("proxy-x", "DaemonSet", "proxy")];

        Assert.Equal(expected, Findings(Copy(before, before), Copy(before, Set(current, updated), before[1])));

        static ApiObject Set(int all, int done) =>
            Item("daemonsets.apps", "proxy", $"'status':{{'currentNumberScheduled':{all},'updatedNumberScheduled':{done}}}");
    }

    [Theory]
    [InlineData("ReplicaSet", "h1", false, "PodsDeleted True deployments.apps shop/web")]
    [InlineData("ReplicaSet", "h1", true, "")]
    [InlineData("Job", "h1", false, "")]
    [InlineData("Node", "h1", false, "")]
    [InlineData("ReplicaSet", "h2", false, "")]
    public void Of_DeletedPod_IsHarmUnlessChanceExplainsIt(string owner, string hash, bool controlDeletesOther, string expected)
    {
        ApiObject[] before = [Pod("one", owner, "web-h1"), Pod("two", owner, $"web-{hash}", hash)];
        var terminating = before[0].Copy();
        terminating.Metadata["deletionTimestamp"] = "2026-01-01T00:00:00Z";
        var control = controlDeletesOther ? Copy(before, before[0]) : Copy(before, before);

        Assert.Equal(expected, Findings(control, Copy(before, terminating, before[1])));
    }

    [Theory]
    [InlineData("'spec':{'template':{'metadata':{'creationTimestamp':null}}}", "'spec':{'template':{'metadata':{}}}", "")]
    [InlineData("'spec':{'a':{}}", "'spec':{}", "")]
    [InlineData("'spec':{'ports':[{},{}]}", "'spec':{'ports':[{'a':1},{'a':1}]}", "DefaultChanged False services spec.ports[].a")]
    public void Of_SampleThatReadsDifferently_IsOneRemarkForEachField(string old, string next, string expected)
    {
        var (control, candidate) = (Copy([]), Copy([]));
        control.Before.Samples[Web] = Item("services", "web", old);
        candidate.Before.Samples[Web] = Item("services", "web", next);

        Assert.Equal(expected, Findings(control, candidate));

        // An object that the new API server has rewritten shows no default.
        candidate.Before.Samples[Web].Metadata["resourceVersion"] = "2";
        Assert.Equal("", Findings(control, candidate));
    }

    [Theory]
    [InlineData(true, null, "bad port", "Invalid True services shop/web")]
    [InlineData(true, "bad port", "bad port, in other words", "")]
    [InlineData(true, "bad port", null, "")]
    [InlineData(false, null, "bad port", "")]
    public void Of_RefusedDryRun_IsHarmOnlyIfTheControlAcceptedIt(bool hasVerdict, string? old, string? next, string expected)
    {
        var (control, candidate) = (Copy([]), Copy([]));
        if (hasVerdict)
            control.Before.DryRuns[(Web, "create")] = old;
        candidate.Before.DryRuns[(Web, "create")] = next;

        Assert.Equal(expected, Findings(control, candidate));
    }

    [Fact]
    public void Of_KindThatOnlyTheCandidateCannotList_IsHarm()
    {
        var control = Copy([]);
        control.Before.Counts["services"] = 1;
        var broken = control with { Before = new() { Unreadable = new Dictionary<string, string> { ["services"] = "no decoder" } } };

        Assert.Equal("Unreadable True services", Findings(control, broken));
        Assert.Equal("", Findings(broken, broken));
    }

    [Theory]
    [InlineData("budgets", "policy/v1", "False")]
    [InlineData("budgets", "policy/v1beta1", "True")]
    [InlineData("others", "policy/v1", "True")]
    public void Of_RemovedApi_IsHarmIfObjectsNeedIt(string remaining, string writtenAs, string isHarmful)
    {
        var beta = new ObjectKind("policy", "v1beta1", "Budget", "budgets", IsNamespaced: true);
        var stable = beta with { Version = "v1", Plural = remaining };
        var control = new ClusterCopyObservation(new() { Apis = [stable, beta] }, new());
        control.Before.Counts[beta.Id] = 1;
        control.Before.Written[(beta.Id, writtenAs)] = [new(beta.Id, "shop", "web")];

        Assert.Equal($"ApiRemoved {isHarmful} policy/v1beta1 budgets", Findings(control, new(new() { Apis = [stable] }, new())));
    }

    [Theory]
    [InlineData("v1.23.9", "'nodeSelector':{'" + Master + "':''}", true)]
    [InlineData("v1.24.0", "'nodeSelector':{'" + Master + "':''}", false)]
    [InlineData("v1.23.9", "'affinity':{'nodeAffinity':{'terms':[{'key':'" + Master + "'}]}}", true)]
    [InlineData("v1.23.9", "'tolerations':[{'key':'" + Master + "'}]", true)]
    [InlineData("v1.23.9", "'tolerations':[{'key':'" + Master + "'},{'key':'" + Successor + "'}]", false)]
    public void Of_RuleThatNamesAReplacedKey_IsHarmInThatStep(string present, string rule, bool isHarmful)
    {
        ApiObject[] objects = [Item("deployments.apps", "web", "'spec':{'template':{'spec':{" + rule + "}}}")];

        Assert.Equal(isHarmful, RehearsalComparison.Of(present, "v1.24.3", Copy(objects, objects), Copy(objects, objects)).IsHarmful);
    }

    [Theory]
    [InlineData(null, "NotSettled True kube-controller-manager")]
    [InlineData("no status", "NotSettled False kube-controller-manager")]
    public void Of_UnsettledCandidate_IsHarmIfTheControlSettled(string? control, string expected) =>
        Assert.Equal(expected, Findings(Copy([]) with { Unsettled = control }, Copy([]) with { Unsettled = "no status" }));

    [Fact]
    public void Of_ComponentThatDoesNotStart_IsHarmInTheCandidateAndAFailureInTheControl()
    {
        var failed = ClusterCopyObservation.NotStarted("kube-apiserver", "unknown flag");

        Assert.Equal("ComponentNotStarted True kube-apiserver", Findings(Copy([]), failed));
        Assert.Equal("unknown flag", Assert.Throws<CpctlException>(() => Findings(failed, failed)).Why);
    }

    [Fact]
    public void Text_ManyFindings_GivesTheVerdictFirstAndAFewExamples()
    {
        var finding = new RehearsalFinding
        {
            Kind = "Rollout",
            Harmful = true,
            Object = "db",
            Message = "it rolls",
        };

        Assert.Equal(
            "The rehearsal of v2 on a copy of the cluster at v1 found harm.\n\nHarm: workloads that would roll out (7)\n"
                + string.Concat(Enumerable.Repeat("  db: it rolls\n", 5))
                + "  and 2 more\n\nNot rehearsed:\n  nodes\n",
            RehearsalReportText.Of(new("v1", "v2", [.. Enumerable.Repeat(finding, 7)], ["nodes"]))
        );
    }

    private static string Findings(ClusterCopyObservation control, ClusterCopyObservation candidate) =>
        string.Join(
            "; ",
            RehearsalComparison
                .Of("v1.33.4", "v1.34.0", control, candidate)
                .Findings.Select(one => $"{one.Kind} {one.Harmful} {one.Object}")
        );

    private static ClusterCopyObservation Copy(ApiObject[] before, params ApiObject[] after)
    {
        var copy = new ClusterCopyObservation(new(), new());
        copy.Before.Workloads.Lasting.Add(new("namespaces", null, "shop"));
        Array.ForEach(before, copy.Before.Workloads.Add);
        Array.ForEach(after, copy.After.Add);
        return copy;
    }

    private static ApiObject Pod(string name, string ownerKind, string owner, string hash = "h1") =>
        Item(
            "pods",
            name,
            "'spec':{}",
            $",'labels':{{'pod-template-hash':'{hash}'}},'ownerReferences':[{{'controller':true,'kind':'{ownerKind}','name':'{owner}'}}]"
        );

    /// <summary>Makes an object in the namespace "shop" from JSON fields that are written with single quotes.</summary>
    private static ApiObject Item(string kind, string name, string fields, string metadata = "")
    {
        var json = $"{{'metadata':{{'namespace':'shop','name':'{name}','uid':'{name}'{metadata}}},{fields}}}".Replace('\'', '"');
        var parts = kind.Split('.');
        return new(new(parts.ElementAtOrDefault(1) ?? "", "v1", "Kind", parts[0], IsNamespaced: true), StrictJson.Parse(json)!.AsObject());
    }
}
