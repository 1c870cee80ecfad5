using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;
using Cpctl.Pki.Joining;

namespace Cpctl.Pki.Tests.Joining;

[Trait("Category", "Unit")]
public sealed class PromotionRuleTests
{
    /// <summary>Each case changes a promotion that would be approved; a null reason means that it still is.</summary>
    private static readonly Dictionary<string, (Action<JoinCase> Change, string? Reason)> Table = new(StringComparer.Ordinal)
    {
        ["requested by an administrator"] = (_ => { }, null),
        ["a spare that was not chosen"] = (c => (Spec(c).DesiredRole, Spec(c).Pool) = (null, "spares"), "NotEntitled"),
        ["withdrawn"] = (c => Spec(c).DesiredRole = NodeRoles.Worker, "NotEntitled"),
        ["leaving"] = (c => Spec(c).Leave = true, "NotEntitled"),
        ["removed"] = (c => c.ControlPlaneNode = null, "NotEntitled"),
        ["requested by another worker"] = (c => c.Username = "cpctl:agent:w9", "NotEntitled"),
        ["an earlier worker of that name"] = (c => c.AskAsWorker("u1"), "NodeRemoved"),
        ["another address"] = (c => Spec(c).Ip = "10.0.0.13", "AddressOfAnother"),
        ["evicted"] = (c => c.Evict("cp2", "u2"), "NodeEvicted"),
        ["repeated with the same key"] = (c => Admit(c, c.KeyFingerprint, NodeRoles.ControlPlane), null),
        ["repeated with another key"] = (c => Admit(c, "sha256:00", NodeRoles.ControlPlane), "NameTaken"),
        ["repeated after the promotion has ended"] = (c => Admit(c, c.KeyFingerprint, null), "NotEntitled"),
    };

    public static TheoryData<string> Cases => [.. Table.Keys];

    [Theory]
    [MemberData(nameof(Cases))]
    public void Decide_WorkerAsksForTheKeys_OnlyARequestedPromotionIsApproved(string name)
    {
        using var join = new JoinCase { ControlPlaneNode = JoinCase.Worker() };
        Spec(join).DesiredRole = NodeRoles.ControlPlane;
        join.AskAsWorker("u2");
        Table[name].Change(join);

        var decision = JoinRequestPolicy.Decide(join.Facts);

        Assert.Equal(Table[name].Reason, decision.Approved ? null : decision.Reason);
    }

    [Fact]
    public void Decide_WorkerTokenNamesASpare_IsDenied()
    {
        using var join = new JoinCase(NodeRole.Worker) { ControlPlaneNode = JoinCase.Worker(key: "sha256:00") };
        (Spec(join).Pool, Spec(join).DesiredRole) = ("spares", NodeRoles.ControlPlane);
        join.UseToken(join.KeyFingerprint);

        Assert.Equal("NameTaken", JoinRequestPolicy.Decide(join.Facts).Reason);
    }

    private static ControlPlaneNodeSpec Spec(JoinCase join) => join.ControlPlaneNode!.Spec;

    private static void Admit(JoinCase join, string key, string? desiredRole)
    {
        join.ControlPlaneNode = JoinCase.Worker(key: key);
        (Spec(join).Role, Spec(join).DesiredRole) = (NodeRoles.ControlPlane, desiredRole);
    }
}
