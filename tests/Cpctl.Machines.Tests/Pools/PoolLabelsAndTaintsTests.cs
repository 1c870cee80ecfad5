using Cpctl.Api.Contract.Resources;
using Cpctl.Machines.Pools;

namespace Cpctl.Machines.Tests.Pools;

[Trait("Category", "Unit")]
public sealed class PoolLabelsAndTaintsTests
{
    private static readonly PoolLabelsAndTaints Pool = PoolLabelsAndTaints.Of(
        new NodePoolSpec
        {
            Labels = new Dictionary<string, string> { ["site"] = "berlin" },
            Taints =
            [
                new PoolTaint
                {
                    Key = "gpu",
                    Value = "true",
                    Effect = "NoSchedule",
                },
            ],
        }
    );

    private static readonly ControlPlaneNodeSpec Noted = new() { PoolLabels = ["site"], PoolTaints = ["gpu:NoSchedule"] };

    [Fact]
    public void On_NewNode_AddsToWhatOthersHaveSet()
    {
        var theirs = new Taint
        {
            Key = "theirs",
            Effect = "NoExecute",
            TimeAdded = DateTimeOffset.UnixEpoch,
        };
        var patch = Pool.On(Node("theirs=1", theirs), new ControlPlaneNodeSpec())!;

        Assert.Equal("""{"site":"berlin"}""", patch["metadata"]!["labels"]!.ToJsonString());
        Assert.Equal(
            """[{"key":"theirs","effect":"NoExecute","timeAdded":"1970-01-01T00:00:00Z"},{"key":"gpu","value":"true","effect":"NoSchedule"}]""",
            patch["spec"]!["taints"]!.ToJsonString()
        );
    }

    [Fact]
    public void On_NodeThatHasThem_IsNoChange() => Assert.Null(Pool.On(Node("site=berlin", Gpu("true")), Noted));

    [Theory]
    [InlineData("hamburg", "true")]
    [InlineData("berlin", "false")]
    public void On_ChangedByOthers_IsSetBack(string site, string gpu) => Assert.NotNull(Pool.On(Node($"site={site}", Gpu(gpu)), Noted));

    [Fact]
    public void On_NodeThatLeftItsPool_LosesThoseAndNoOthers()
    {
        var patch = PoolLabelsAndTaints.None.On(
            Node("site=berlin", new Taint { Key = "theirs", Effect = "NoSchedule" }, Gpu("true")),
            Noted
        )!;

        Assert.Equal("""{"site":null}""", patch["metadata"]!["labels"]!.ToJsonString());
        Assert.Equal("""[{"key":"theirs","effect":"NoSchedule"}]""", patch["spec"]!["taints"]!.ToJsonString());
    }

    [Fact]
    public void Notes_AreMadeBeforeAndForgottenAfterwards()
    {
        Assert.Equal(
            """{"spec":{"poolLabels":["site"],"poolTaints":["gpu:NoSchedule"]}}""",
            Pool.Before(new ControlPlaneNodeSpec())!.ToJsonString()
        );
        Assert.Null(Pool.Before(Noted));
        Assert.Null(Pool.After(Noted));
        Assert.Null(PoolLabelsAndTaints.None.Before(Noted));
        Assert.Equal("""{"spec":{"poolLabels":null,"poolTaints":null}}""", PoolLabelsAndTaints.None.After(Noted)!.ToJsonString());
    }

    private static Taint Gpu(string value) =>
        new()
        {
            Key = "gpu",
            Value = value,
            Effect = "NoSchedule",
        };

    private static KubeNode Node(string label, params Taint[] taints) =>
        new()
        {
            Metadata = new ObjectMeta
            {
                Name = "w1",
                Labels = new Dictionary<string, string> { [label.Split('=')[0]] = label.Split('=')[1] },
            },
            Spec = new KubeNodeSpec { Taints = taints },
        };
}
