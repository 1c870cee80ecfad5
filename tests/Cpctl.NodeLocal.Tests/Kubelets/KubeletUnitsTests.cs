using Cpctl.NodeLocal.Host;
using Cpctl.NodeLocal.Kubelets;

namespace Cpctl.NodeLocal.Tests.Kubelets;

[Trait("Category", "Unit")]
public sealed class KubeletUnitsTests
{
    private static readonly Dictionary<string, string> Units = KubeletUnits
        .All(new NodePaths("/nowhere"), "/usr/bin/kubelet", "/usr/bin/systemctl")
        .ToDictionary(unit => unit.File["/nowhere".Length..], unit => unit.Text, StringComparer.Ordinal);

    [Fact]
    public void DropIn_OfTheKubelet_RunsItWithTheFilesOfTheAgent()
    {
        var dropIn = Units["/etc/systemd/system/kubelet.service.d/20-cpctl.conf"];

        Assert.Contains("EnvironmentFile=/var/lib/kubelet/cpctl.env", dropIn, StringComparison.Ordinal);
        Assert.Contains(
            "ExecStart=\nExecStart=/bin/sh -c 'test -x \"$$CPCTL_KUBELET\" || CPCTL_KUBELET=/usr/bin/kubelet; exec \"$$CPCTL_KUBELET\" \"$$@\"' kubelet $CPCTL_KUBELET_ARGS\n",
            dropIn,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void DropIn_OfTheKubelet_LooksAfterATrialFirstAndStartsWithoutTheGuardToo() =>
        AssertUnitHas("kubelet.service.d/20-cpctl.conf", "ExecStartPre=-/bin/sh /var/lib/cpctl/bin/kubelet-guard before-start\n");

    [Fact]
    public void Units_KubeletWithAndWithoutAUnitOfItsOwn_BringOneWhereNoneIs()
    {
        using var node = new TemporaryNode();
        var own = KubeletUnits.FileOf(node.Paths, KubeletUnits.Kubelet);
        Assert.True(Brings());

        foreach (var left in new[] { Text(own), Text(own)[..40], "" })
        {
            TemporaryNode.Write(own, left);
            Assert.True(Brings());
        }

        TemporaryNode.Write(node.Paths.At("/lib/systemd/system/kubelet.service"), "[Unit]\nDescription=kubelet\n");
        Assert.False(Brings());

        bool Brings() => All().Any(unit => unit.File == own);
        string Text(string file) => All().Single(unit => unit.File == file).Text;
        IReadOnlyList<(string File, string Text)> All() => KubeletUnits.All(node.Paths, "/usr/bin/kubelet", "/usr/bin/systemctl");
    }

    [Theory]
    [InlineData(null, false)]
    [InlineData("10-own.conf", true)]
    public void Remove_AllThatAreThere_LeavesNoFolderUnlessSomebodyElseUsesIt(string? foreign, bool stays)
    {
        using var node = new TemporaryNode();
        foreach (var (file, text) in KubeletUnits.All(node.Paths, "/usr/bin/kubelet", "/usr/bin/systemctl"))
            TemporaryNode.Write(file, text);
        var dropIns = node.Paths.At("etc/systemd/system/kubelet.service.d");
        if (foreign is not null)
            TemporaryNode.Write(Path.Combine(dropIns, foreign));

        KubeletUnits.Remove(KubeletUnits.Present(node.Paths));

        Assert.Empty(KubeletUnits.Present(node.Paths));
        Assert.Equal(stays, Directory.Exists(dropIns));
    }

    [Theory]
    [InlineData("kubelet.service")]
    [InlineData("kubelet.service.d/10-kubeadm.conf")]
    [InlineData("kubelet.service.d/override.conf")]
    public void All_UnderAnInstallersUnit_TakeEffectUntilTheyAreRemoved(string foreign)
    {
        using var node = new TemporaryNode();
        TemporaryNode.Write(KubeletUnits.FileOf(node.Paths, foreign), "[Service]\nExecStart=\nExecStart=/opt/bin/kubelet --v=2\n");
        foreach (var (file, text) in KubeletUnits.All(node.Paths, "/opt/bin/kubelet", "/usr/bin/systemctl"))
            TemporaryNode.Write(file, text);

        Assert.Equal(("/bin/sh", "/opt/bin/kubelet"), (Program(withoutOwn: false), Program(withoutOwn: true)));
        KubeletUnits.Remove(KubeletUnits.Present(node.Paths));
        Assert.Equal("/opt/bin/kubelet", Program(withoutOwn: false));

        string Program(bool withoutOwn) => SystemdService.TryRead(node.Paths, KubeletUnits.Kubelet, "w1", withoutOwn)!.Command[0];
    }

    [Fact]
    public void TrialUnits_AreStartedByTheAgentsMark()
    {
        AssertUnitHas(KubeletUnits.TrialPath, "PathExists=/run/cpctl/kubelet.trial\n");
        AssertUnitHas("cpctl-kubelet-trial.service", "ExecStart=/bin/sh /var/lib/cpctl/bin/kubelet-guard watch\n");
    }

    [Fact]
    public void RestartUnits_AreAskedByTheAgentsFile_AndTakeItAwayFirst()
    {
        AssertUnitHas(KubeletUnits.RestartPath, "PathExists=/run/cpctl/kubelet.restart\n");
        AssertUnitHas(
            "cpctl-kubelet-restart.service",
            "ExecStart=/bin/rm -f /run/cpctl/kubelet.restart\nExecStart=/usr/bin/systemctl restart kubelet.service\n"
        );
    }

    private static void AssertUnitHas(string unit, string text) =>
        Assert.Contains(text, Units["/etc/systemd/system/" + unit], StringComparison.Ordinal);
}
