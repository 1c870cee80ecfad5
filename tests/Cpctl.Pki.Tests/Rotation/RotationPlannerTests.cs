using Cpctl.Pki.Rotation;

namespace Cpctl.Pki.Tests.Rotation;

[Trait("Category", "Unit")]
public sealed class RotationPlannerTests
{
    private static readonly KeyRing Stable = new("old");
    private static readonly KeyRing Publishing = Stable.Publish("new");
    private static readonly KeyRing Replacing = Publishing.Activate();

    [Fact]
    public void Next_NoRotation_IsNothing() =>
        Assert.IsType<RotationStep.NoRotationInProgress>(RotationPlanner.Next(Stable, [Node("cp1", "old")], []));

    [Theory]
    [InlineData("cp2", "old", "old")]
    [InlineData("cp2", null, "old")]
    [InlineData("w1", "old", null)]
    public void Next_ANodeDoesNotAcceptTheNextKey_WaitsForIt(string name, string? accepts, string? with)
    {
        var step = RotationPlanner.Next(Publishing, [Node("cp1", "old new"), Node(name, accepts, with)], []);
        Assert.Equal(new RotationStep.Wait($"the next key is not accepted yet by {name}"), step);
    }

    [Fact]
    public void Next_EverybodyAcceptsTheNextKey_Activates() =>
        Assert.IsType<RotationStep.ActivateNextKey>(
            RotationPlanner.Next(Publishing, [Node("cp1", "old new"), Node("w1", "old new", with: null)], [])
        );

    [Theory]
    [InlineData("old", "new")] // it still signs new leaves with the old key
    [InlineData("new", "old")]
    [InlineData("new", "new old")]
    [InlineData(null, "old")] // a worker
    public void Next_SomethingOfTheOldKeyIsInUse_WaitsForTheNode(string? with, string uses)
    {
        var step = RotationPlanner.Next(Replacing, [Node("cp1", "old new", "new", "new"), Node("cp2", "old new", with, uses)], []);
        Assert.Equal(new RotationStep.Wait("the old key is still used by cp2"), step);
    }

    [Fact]
    public void Next_ANodeJoinedAndHasNotReported_IsWaitedFor()
    {
        var joining = new NodeTrustState("cp4", Accepts: null, ProducesWith: null, new HashSet<string>());
        Assert.IsType<RotationStep.Wait>(RotationPlanner.Next(Publishing, [joining], []));
        Assert.IsType<RotationStep.Wait>(RotationPlanner.Next(Replacing, [joining], []));
    }

    [Fact]
    public void Next_StoredValuesNeedTheOldKey_RewritesThenWaitsThenDrops()
    {
        NodeTrustState[] nodes = [Node("cp1", "old new", "new", "new"), Node("w1", "old new", with: null, "new")];
        var secrets = new RetiredKeyUse("old", "8105 Secrets", CanBeReplaced: true);
        var tokens = new RetiredKeyUse("old", "tokens until 14:00", CanBeReplaced: false);

        Assert.IsType<RotationStep.Wait>(RotationPlanner.Next(Replacing, [.. nodes, Node("cp2", "old new")], [secrets]));
        Assert.Equal(new RotationStep.RewriteDataWithActiveKey("8105 Secrets"), RotationPlanner.Next(Replacing, nodes, [tokens, secrets]));
        Assert.Equal(
            new RotationStep.Wait("the old key is still needed for tokens until 14:00"),
            RotationPlanner.Next(Replacing, nodes, [tokens])
        );
        Assert.IsType<RotationStep.DropRetiredKey>(RotationPlanner.Next(Replacing, nodes, [secrets with { Key = "older" }]));
    }

    [Fact]
    public void PublishAndActivate_KeyRing_AcceptsBothKeysBeforeAndAfterTheSwitch()
    {
        Assert.Equal(new KeyRing("old", Next: "new"), Publishing);
        Assert.Equal(new KeyRing("new", Retired: "old"), Replacing);
        Assert.All([Publishing, Replacing], ring => Assert.Equal(["new", "old"], ring.Accepted.Order(StringComparer.Ordinal)));
    }

    [Fact]
    public void Publish_WhileOneIsUnderWay_IsRefused()
    {
        Assert.Throws<InvalidOperationException>(() => Publishing.Publish("newer"));
        Assert.Throws<InvalidOperationException>(() => Replacing.Publish("newer"));
        Assert.Throws<InvalidOperationException>(() => Stable.Publish("old"));
        Assert.Throws<InvalidOperationException>(Stable.Activate);
        Assert.Throws<InvalidOperationException>(Publishing.Drop);
        Assert.Equal(new KeyRing("new"), Replacing.Drop());
    }

    private static NodeTrustState Node(string name, string? accepts, string? with = "old", string uses = "old") =>
        new(name, accepts?.Split(' ').ToHashSet(StringComparer.Ordinal), with, uses.Split(' ').ToHashSet(StringComparer.Ordinal));
}
