using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Tests.Contract.Configuration.Schema;
using Cpctl.DevCluster.Nodes;
using Cpctl.DevCluster.Processes;
using Cpctl.EndToEnd.Tests.Machines;
using Cpctl.EndToEnd.Tests.Rollouts;
using Cpctl.EndToEnd.Tests.Upgrades;

namespace Cpctl.EndToEnd.Tests.BadInput;

/// <summary>
/// API servers that support CEL reject the ControlPlane edits that cpctl would reject, but never an edit that repairs an invalid spec.
/// </summary>
[Collection(SingleNodeCluster.Collection)]
[Trait("Category", "Soak")]
[Trait("Matrix", "Representative")]
public sealed class CelRefusalTests(SharedCluster cluster)
{
    private const int FirstMinor = 30;

    private Node First => cluster.Nodes[0];

    [Fact]
    public async Task Edit_BeyondALimit_IsRefusedWhereTheReleaseHasRules()
    {
        await cluster.Edit().SaysAsync("SpecValid", "True");
        var hasRules = ReleaseVersion.Parse((string)(await First.ControlPlaneAsync())["spec"]!["version"]!).Minor >= FirstMinor;

        foreach (var one in CelRuleCase.All)
        {
            (await TryAsync("controlplane/cluster", one.With(one.Accepted))).EnsureSuccess();
            await RefusesAsync("controlplane/cluster", one);
        }

        foreach (var one in CelRuleCase.OfPools)
        {
            await new TestPool(First, "checked").ApplyAsync(one.With(one.Accepted)["spec"]!.ToJsonString());
            await RefusesAsync("nodepool/checked", one);
        }

        await First.KubectlAsync("delete nodepool/checked");

        async Task RefusesAsync(string target, CelRuleCase one)
        {
            var beyond = await TryAsync(target, one.With(one.Refused));
            Assert.True(
                hasRules ? beyond.Error.Contains(one.Message, StringComparison.Ordinal) : beyond.ExitCode == 0,
                $"{one}: {beyond.Error}"
            );
        }
    }

    [Fact]
    public async Task Object_CreatedWithBrokenRules_GetsAStatusAndIsRepairedFieldByField()
    {
        var edit = cluster.Edit();
        var revision = await edit.SettledAsync();
        var good = await First.ControlPlaneAsync();
        (string Section, string Field, JsonNode Value)[] faults =
        [
            ("archives", "maxCount", 1),
            ("archives", "maxAge", "100h"),
            ("certificates", "authorityValidity", "8760000h"),
            ("networking", "dnsDomain", "other.local"),
        ];
        var broken = good.DeepClone();
        broken["metadata"] = new JsonObject { ["name"] = "cluster" };
        foreach (var (section, field, value) in faults)
            broken["spec"]![section]![field] = value;

        await First.KubectlAsync("delete controlplane cluster");
        await First.ApplyAsync(broken.ToJsonString());

        foreach (var (section, field, _) in faults)
        {
            await edit.SaysAsync("SpecValid", "False", $"spec.{section}.{field}");
            await edit.SetAsync(section, field, good["spec"]![section]![field]!.DeepClone(), Cancellation);
        }

        await edit.SaysAsync("SpecValid", "True");
        Assert.Equal(revision, await edit.SettledAsync());
    }

    private Task<CommandResult> TryAsync(string target, JsonNode patch) =>
        First.ExecAsync(
            [
                "kubectl",
                "--kubeconfig=/etc/kubernetes/admin.conf",
                "patch",
                target,
                "--type=merge",
                "--dry-run=server",
                "-p",
                patch.ToJsonString(),
            ],
            cancellationToken: Cancellation
        );
}
