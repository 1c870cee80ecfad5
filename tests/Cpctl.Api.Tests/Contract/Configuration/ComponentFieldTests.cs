using System.Text.Json;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Api.Tests.Contract.Configuration;

/// <summary>Typos in the components' own configuration, most of which the components themselves ignore in silence.</summary>
[Trait("Category", "Unit")]
public sealed class ComponentFieldTests
{
    private const string Audit = "auditPolicy: {apiVersion: audit.k8s.io/v1, kind: Policy, ";
    private const string Admission =
        "admissionConfiguration: {apiVersion: apiserver.config.k8s.io/v1, kind: AdmissionConfiguration, plugins: ";

    // Each row: a line under spec, and what is said, from the column on.
    [Theory]
    [InlineData(
        "kubelet: {maxPod: 50}",
        "13: spec.kubelet.maxPod: is not a field; KubeletConfiguration of v1.36 has none of this name here. Did you mean maxPods?"
    )]
    [InlineData("kubelet: {maxPods: fifty}", "22: spec.kubelet.maxPods: is the text \"fifty\"; it must be an integer. Write an integer.")]
    [InlineData(
        "kubelet: {evictionHard: {memory.avaliable: 5%}}",
        "28: spec.kubelet.evictionHard[\"memory.avaliable\"]: is not a field; KubeletConfiguration of v1.36 has none of this name here. Did you mean memory.available?"
    )]
    [InlineData(
        "kubelet: {evictionHard: {memory.available: 5 %}}",
        "46: spec.kubelet.evictionHard[\"memory.available\"]: \"5 %\" is not allowed; it must be a quantity or percentage such as 100Mi or 10%. Write a quantity or percentage such as 100Mi or 10%."
    )]
    [InlineData(
        "kubelet: {kubeReserved: {memory: 300MB}}",
        "36: spec.kubelet.kubeReserved.memory: \"300MB\" is not allowed; it must be a quantity such as 500m, 100Mi or 2Gi. Write a quantity such as 500m, 100Mi or 2Gi."
    )]
    [InlineData(
        "kubelet: {kubeReserved: {pid: 1000}}",
        "33: spec.kubelet.kubeReserved.pid: is the number 1000; it must be a quantity such as 500m, 100Mi or 2Gi. Put it in quotes: \"1000\"."
    )]
    [InlineData(
        "kubelet: {shutdownGracePeriod: 30 seconds}",
        "34: spec.kubelet.shutdownGracePeriod: \"30 seconds\" is not allowed; it must be a duration such as 500ms, 30s or 1h30m. Write a duration such as 500ms, 30s or 1h30m."
    )]
    [InlineData(
        "kubelet: {topologyManagerPolicy: single-numa}",
        "36: spec.kubelet.topologyManagerPolicy: \"single-numa\" is not allowed; it must be one of none, best-effort, restricted, single-numa-node. Did you mean single-numa-node? Write it."
    )]
    [InlineData(
        "kubelet: {failSwapOn: \"false\"}",
        "25: spec.kubelet.failSwapOn: is the text \"false\"; it must be true or false. Write true or false."
    )]
    [InlineData(
        "kubelet: {logging: {sanitization: true}}",
        "23: spec.kubelet.logging.sanitization: v1.24 removed this field; KubeletConfiguration of v1.36 does not have it. Remove it."
    )]
    [InlineData(
        "scheduler: {configuration: {profiles: [{plugin: {}}]}}",
        "43: spec.scheduler.configuration.profiles[0].plugin: is not a field; KubeSchedulerConfiguration of v1.36 has none of this name here. Did you mean plugins?"
    )]
    [InlineData(
        "scheduler: {configuration: {profiles: [{pluginConfig: [{name: NodeResourcesFit, args: {scoringStrategy: {type: LeastAllocate}}}]}]}}",
        "114: spec.scheduler.configuration.profiles[0].pluginConfig[0].args.scoringStrategy.type: \"LeastAllocate\" is not allowed; "
            + "it must be one of LeastAllocated, MostAllocated, RequestedToCapacityRatio. Did you mean LeastAllocated? Write it."
    )]
    [InlineData(
        "scheduler: {configuration: {apiVersion: kubescheduler.config.k8s.io/v1beta3}}",
        "43: spec.scheduler.configuration.apiVersion: \"kubescheduler.config.k8s.io/v1beta3\" is not allowed; "
            + "it must be kubescheduler.config.k8s.io/v1. Did you mean kubescheduler.config.k8s.io/v1? Write it."
    )]
    [InlineData(
        "kubeProxy: {config: {conntrack: {udpTimeout: 10}}}",
        "48: spec.kubeProxy.config.conntrack.udpTimeout: is the number 10; it must be a duration such as 500ms, 30s or 1h30m. Write a duration such as 500ms, 30s or 1h30m."
    )]
    [InlineData(
        "kubeProxy: {config: {iptables: [masqueradeAll]}}",
        "34: spec.kubeProxy.config.iptables: is a list; it must be a mapping of fields. Write a mapping of fields."
    )]
    [InlineData(
        "apiServer: {" + Audit + "rules: [{level: Metadata, verb: [get]}]}}",
        "98: spec.apiServer.auditPolicy.rules[0].verb: is not a field; Policy of v1.36 has none of this name here. Did you mean verbs?"
    )]
    [InlineData(
        "apiServer: {" + Audit + "rules: [{level: MetaData}]}}",
        "88: spec.apiServer.auditPolicy.rules[0].level: \"MetaData\" is not allowed; it must be one of None, Metadata, Request, RequestResponse. Did you mean Metadata? Write it."
    )]
    [InlineData(
        "apiServer: {" + Admission + "[{name: PodSecurity, configuration: {defaults: {enforced: baseline}}}]}}",
        "167: spec.apiServer.admissionConfiguration.plugins[0].configuration.defaults.enforced: is not a field; AdmissionConfiguration of v1.36 has none of this name here. Did you mean enforce?"
    )]
    [InlineData(
        "apiServer: {" + Admission + "[{name: EventRateLimit, configuration: {limits: [{type: namespace, qps: 5}]}}]}}",
        "175: spec.apiServer.admissionConfiguration.plugins[0].configuration.limits[0].type: \"namespace\" is not allowed; "
            + "it must be one of Server, Namespace, User, SourceAndObject. Did you mean Namespace? Write it."
    )]
    [InlineData(
        "apiServer: {authenticationConfiguration: {jwt: [{issuer: {URL: \"https://a.example.org\"}}]}}",
        "61: spec.apiServer.authenticationConfiguration.jwt[0].issuer.URL: is not a field; AuthenticationConfiguration of v1.36 has none of this name here. Did you mean url?"
    )]
    [InlineData(
        "apiServer: {authorizationConfiguration: {authorizers: [{type: Node, name: a}, {type: RBAC, name: b}, {type: webhook, name: c}]}}",
        "111: spec.apiServer.authorizationConfiguration.authorizers[2].type: \"webhook\" is not allowed; it must be one of Node, RBAC, Webhook. Did you mean Webhook? Write it."
    )]
    public void Read_Typo_IsRefusedByNameAndPlace(string line, string said)
    {
        Assert.Equal($"c.yaml:5:{said}", Assert.Single(Read("v1.36.2", line).Problems).ToString());

        // The API server lets it pass: the operator says the same about the object.
        var spec = Yaml.Read($"version: v1.36.2\n{line}").Deserialize(ApiJson.Default.ControlPlaneSpec)!;
        Assert.EndsWith($": {Assert.Single(ControlPlaneRules.Check(spec))}", $": {said}", StringComparison.Ordinal);
    }

    [Fact]
    public void Read_EveryKindOfConfiguration_IsTaken() =>
        Assert.Empty(
            ClusterConfigReader
                .Read(File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "every-component.yaml")), "every-component.yaml")
                .Problems
        );

    // An empty text is the default, and plugins that are no part of Kubernetes have arguments of their own.
    [Theory]
    [InlineData("kubelet: {cpuManagerPolicy: \"\", maxPods: }")]
    [InlineData("scheduler: {configuration: {profiles: [{pluginConfig: [{name: Coscheduling, args: {permitWaitingTimeSeconds: 10}}]}]}}")]
    public void Read_WhatOnlyTheComponentKnows_IsLeftToIt(string line) => Assert.Empty(Read("v1.36.2", line).Problems);

    [Theory]
    [InlineData(
        "v1.31.0",
        "spec.kubelet.crashLoopBackOff: has no effect before v1.32; KubeletConfiguration has this field from that release on. cpctl leaves it out until then."
    )]
    [InlineData("v1.32.0", null)]
    public void Notes_FieldOfALaterRelease_SaysFromWhenOn(string version, string? said) =>
        Assert.Equal(said, Noted(version, "kubelet: {crashLoopBackOff: {maxContainerRestartPeriod: 60s}}"));

    [Fact]
    public void Notes_ReleaseNewerThanTheTable_WarnsOfNamesAndRefusesWrongTypes()
    {
        var newer = $"v1.{SupportedReleases.NewestKubernetesMinor + 1}.0";

        Assert.Equal(
            $"spec.kubelet.maxPod: may be no field; this cpctl knows KubeletConfiguration up to v1.{SupportedReleases.NewestKubernetesMinor}. Did you mean maxPods?",
            Noted(newer, "kubelet: {maxPod: 50}")
        );
        Assert.Null(Noted(newer, "kubelet: {topologyManagerPolicy: new}"));
        Assert.Single(Read(newer, "kubelet: {maxPods: fifty}").Problems);
    }

    /// <summary>A misspelt type or a range that ends before it begins would let every typo below it pass.</summary>
    [Fact]
    public void Table_EveryLine_MeansSomething() => Assert.All(ComponentFieldTable.All, type => Assert.All(type.Value, field =>
            {
                var kind = field.Kind;
                while (kind.Items is { } items)
                    kind = items;
                Assert.True(
                    kind.Type is null || kind.NamedBy is not null || ComponentFieldTable.All.ContainsKey(kind.Type),
                    $"{type.Key}.{field.Name}: there is no type {kind.Type}"
                );
                Assert.True(
                    kind.NamedBy is null || type.Value.Exists(other => other.Name == kind.NamedBy),
                    $"{type.Key}.{field.Name}: there is no field {kind.NamedBy}"
                );
                Assert.True(
                    field.First <= field.Last && field.First <= SupportedReleases.NewestKubernetesMinor,
                    $"{type.Key}.{field.Name}: no release has it"
                );
                Assert.Single(type.Value, other =>
                    other.Name == field.Name && other.IsIn(Math.Max(field.First, SupportedReleases.OldestKubernetesMinor))
                );
            }));

    /// <summary>A table that was made from an older source would refuse good fields.</summary>
    [Fact]
    public void Table_NewestRelease_HasFieldsOfItsOwn() =>
        Assert.Contains(ComponentFieldTable.All["KubeletConfiguration"], field => field.First == SupportedReleases.NewestKubernetesMinor);

    private static string? Noted(string version, string line)
    {
        var result = Read(version, line);
        Assert.Empty(result.Problems);
        return ControlPlaneRules.Notes(result.Value!.Spec).SingleOrDefault()?.ToString();
    }

    private static ClusterConfigResult Read(string version, string line) =>
        ClusterConfigReader.Read($"apiVersion: cpctl.dev/v1beta1\nkind: ControlPlane\nspec:\n  version: {version}\n  {line}\n", "c.yaml");
}
