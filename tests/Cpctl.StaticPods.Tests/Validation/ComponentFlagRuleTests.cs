using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Validation;
using Cpctl.StaticPods.Versions;

namespace Cpctl.StaticPods.Tests.Validation;

/// <summary>A flag that would make a component exit is rejected before any node is changed.</summary>
[Trait("Category", "Unit")]
public sealed class ComponentFlagRuleTests
{
    // Each row: a release, a flag in extraArgs, and what is said; null for nothing.
    [Theory]
    [InlineData("v1.36.2", "apiServer", "enable-aggregator-routing", null)]
    [InlineData("v1.36.2", "apiServer", "enable_aggregator_routing", null)]
    [InlineData(
        "v1.36.2",
        "apiServer",
        "enable-agregator-routing",
        "kube-apiserver 1.36.2 has no flag --enable-agregator-routing; it does not start with a flag that it does not know. Did you mean enable-aggregator-routing?"
    )]
    [InlineData(
        "v1.20.2",
        "apiServer",
        "tracing-config-file",
        "kube-apiserver 1.20.2 has no flag --tracing-config-file; it has this flag from 1.22 on. Remove it until the cluster runs 1.22."
    )]
    [InlineData(
        "v1.27.0",
        "controllerManager",
        "pod-eviction-timeout",
        "kube-controller-manager 1.27.0 has no flag --pod-eviction-timeout; 1.27 removed it, and kube-controller-manager does not start with a flag that it does not know. "
            + "Remove it, or replace it by what the changelog of that release names."
    )]
    [InlineData("v1.26.0", "controllerManager", "pod-eviction-timeout", null)]
    [InlineData(
        "v1.36.2",
        "scheduler",
        "something",
        "kube-scheduler 1.36.2 has no flag --something; it does not start with a flag that it does not know. Remove it."
    )]
    [MemberData(nameof(UnknownFlagAfterTheTable))]
    [InlineData("v1.36.2", "etcd", "experimental-warning-apply-duration", null)]
    [InlineData(
        "v1.37.0",
        "etcd",
        "experimental-warning-apply-duration",
        "etcd 3.7.0 has no flag --experimental-warning-apply-duration; 3.7 removed it, and etcd does not start with a flag that it does not know. "
            + "Remove it, or replace it by what the changelog of that release names."
    )]
    public void Check_OneFlag_IsAsTheReleaseTakesIt(string version, string component, string flag, string? expected)
    {
        var spec = new ControlPlaneSpec { Version = version };
        ComponentSpec target = component switch
        {
            "etcd" => spec.Etcd,
            "apiServer" => spec.ApiServer,
            "controllerManager" => spec.ControllerManager,
            _ => spec.Scheduler,
        };
        target.ExtraArgs = new Dictionary<string, string>(StringComparer.Ordinal) { [flag] = "1" };

        var said = SpecRules.Check(spec, [], []).SingleOrDefault()?.ToString();

        Assert.Equal(expected is null ? null : $"spec.{component}.extraArgs.{flag}: {expected}", said);
    }

    public static TheoryData<string, string, string, string?> UnknownFlagAfterTheTable =>
        new() { { $"v1.{ComponentFlagTable.LastCompleteMinor("kube-scheduler") + 1}.0", "scheduler", "something", null } };

    /// <summary>The two tables must not contradict each other.</summary>
    [Fact]
    public void Table_FlagsThatCpctlSets_AreInTheSameReleases() =>
        Assert.All(KubernetesVersionTable.Rows.Where(row => row.Kind == SettingKind.Flag), row =>
        {
            var flag = ComponentFlagTable.Find(row.Program, row.Name);
            Assert.True(flag?.IsIn(row.Since ?? SupportedReleases.OldestKubernetesMinor), row.Name);
            Assert.True(flag!.IsIn(row.Until ?? SupportedReleases.NewestKubernetesMinor), row.Name);
        });

    /// <summary>A table that was made from an older source would refuse good flags.</summary>
    [Theory]
    [InlineData("kube-apiserver")]
    [InlineData("etcd")]
    public void Table_EachProgram_EndsAfterItBeginsAndHasFlagsOfItsNewestRelease(string program)
    {
        var flags = ComponentFlagTable.All.Where(flag => flag.Program == program).ToArray();
        Assert.All(flags, flag => Assert.True(flag.First <= (flag.Last ?? int.MaxValue), flag.Name));
        Assert.Contains(flags, flag => flag.First >= ComponentFlagTable.LastCompleteMinor(program) - 1);
    }
}
