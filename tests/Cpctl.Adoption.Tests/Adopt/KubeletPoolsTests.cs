using System.Text.Json.Nodes;
using Cpctl.Adoption.Adopt;
using Cpctl.Adoption.Nodes;
using Cpctl.Api.Contract.Configuration;

namespace Cpctl.Adoption.Tests.Adopt;

[Trait("Category", "Unit")]
public sealed class KubeletPoolsTests
{
    private static readonly NodeTaskTarget Worker = new("w1", "10.0.0.2", IsWorker: true);

    [Fact]
    public void Split_KubeletsDiffer_SharesOnlyWhatAllHaveAndGroupsTheRest()
    {
        var (shared, groups) = KubeletPools.Split(
            Fields("{kubelet: {maxPods: 200, podPidsLimit: 9}}"),
            new Dictionary<NodeTaskTarget, JsonObject>
            {
                [new("cp1", "10.0.0.1", IsWorker: false)] = Fields("{address: 10.0.0.1, maxPods: 200, podPidsLimit: 9}"),
                [Worker] = Fields("{address: 10.0.0.2, maxPods: 110, podPidsLimit: 9}"),
                [new("w2", "10.0.0.3", IsWorker: true)] = Fields("{address: 10.0.0.3, maxPods: 110, podPidsLimit: 9}"),
            }
        );

        Assert.Equal("""{"kubelet":{"podPidsLimit":9}}""", shared.ToJsonString());
        Assert.Equal(
            ["""cp1 {"address":"{{nodeIP}}","maxPods":200}""", """w1 w2 {"address":"{{nodeIP}}","maxPods":110}"""],
            groups.Select(group => $"{string.Join(' ', group.Nodes)} {group.Kubelet.ToJsonString()}")
        );
    }

    [Theory]
    [InlineData("{maxPods: 50}", "{maxPods: 50}", "{maxPods: 50}", "{}", "{}", 0)]
    [InlineData("{maxPods: 50}", "{}", "{}", "{}", """{"maxPods":50}""", 0)]
    [InlineData("{providerID: 'site://a/w1'}", "{}", "{}", "{}", """{"providerID":"site://a/{{nodeName}}"}""", 0)]
    [InlineData("{}", "{maxPods: 50}", "{maxPods: 50}", "{maxPods: 110}", """{"maxPods":110}""", 0)]
    [InlineData("{}", "{seccompDefault: true}", "{seccompDefault: true}", "{}", """{"seccompDefault":false}""", 0)]
    [InlineData("{}", "{kubeReserved: {cpu: 1m}}", "{kubeReserved: {cpu: 1m}}", "{}", "{}", 1)]
    [InlineData("{maxPods: 50}", "{maxPods: 50}", "{maxPods: 90}", "{}", "{}", 0)]
    [InlineData("{maxPods: 70}", "{maxPods: 50}", "{maxPods: 90}", "{}", "{}", 1)]
    [InlineData("{maxPods: 50}", "{maxPods: 50}", "{maxPods: 50}", "{maxPods: 110}", "{}", 1)]
    public void Of_NodesSettings_GoToItsPoolUnlessTheUserSetThem(
        string own,
        string derived,
        string spec,
        string running,
        string pool,
        int losses
    )
    {
        var task = new NodeTask("id", NodeTaskKind.CheckAdoption, Worker, new JsonObject { ["kubelet"] = Fields(spec) }, [])
        {
            DerivedKubelet = Fields(derived),
            RunningKubelet = Fields(running),
        };

        var kubelet = AdoptedKubeletOverrides.Of(Fields(own), task);

        Assert.Equal((pool, losses), (kubelet.Pool.ToJsonString(), kubelet.Losses.Count));
    }

    [Theory]
    [InlineData("{extraArgs: {cloud-provider: external}}", "{}")]
    [InlineData("{extraArgs: {cloud-provider: external, v: '4'}}", """{"extraArgs":{"cloud-provider":"external","v":"4"}}""")]
    public void TakeFlags_FlagOfTheFirstNode_ReachesOnlyTheNodesThatHaveIt(string own, string pool)
    {
        var spec = Fields("{kubelet: {extraArgs: {cloud-provider: external, v: '4'}}}");

        Assert.Equal(["v"], KubeletPools.TakeFlags(spec));

        var kubelet = AdoptedKubeletOverrides.Of(Fields(own), new NodeTask("id", NodeTaskKind.CheckAdoption, Worker, spec, []));
        Assert.Equal((pool, 0), (kubelet.Pool.ToJsonString(), kubelet.Losses.Count));
    }

    private static JsonObject Fields(string yaml) => Yaml.Read(yaml)!.AsObject();
}
