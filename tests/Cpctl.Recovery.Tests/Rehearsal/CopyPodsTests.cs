using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Kubeadm;
using Cpctl.NodeLocal;
using Cpctl.Recovery.Drills;
using Cpctl.Recovery.Rehearsal;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Recovery.Tests.Rehearsal;

/// <summary>A copy runs with the cluster's real settings, and can touch nothing of the cluster.</summary>
[Trait("Category", "Unit")]
public sealed class CopyPodsTests
{
    private const string Root = "/var/lib/cpctl/drill-rehearsal/control-0a";

    private static readonly DrillPorts Ports = new(22469, 22470, 22471);

    public static TheoryData<string> Components => [.. ComponentPod.Components];

    [Theory]
    [MemberData(nameof(Components))]
    public void Manifest_OfAnyComponent_IsConfinedAndWritesOnlyItsOwnDirectory(string component)
    {
        var json = Yaml.Read(Copy(Rendered("v1.33.4")).Manifest(component))!;
        var (pod, container) = (ComponentPod.Of(json)!, json["spec"]!["containers"]![0]!);

        Assert.Equal("60903", $"{container["securityContext"]!["runAsGroup"]}");
        Assert.Equal("0", $"{container["resources"]!["requests"]!["cpu"]}");
        Assert.EndsWith("Mi", $"{container["resources"]!["limits"]!["memory"]}", StringComparison.Ordinal);
        Assert.Equal($"{Root}/{component}", Assert.Single(pod.Mounts, mount => !mount.ReadOnly).HostPath);
        Assert.Contains(pod.Mounts, mount => mount is { HostPath: "/run/cpctl/rehearsal", PathType: "Directory" });
        Assert.Null(pod.Component);
    }

    [Fact]
    public void Mounts_OfRenderedFiles_ComeFromTheCopy()
    {
        var copy = Copy(Rendered("v1.33.4"));
        var pod = ComponentPod.Of(Yaml.Read(copy.Manifest(ComponentNames.ApiServer)))!;

        Assert.Contains(copy.Settings.Files, file => Root + file.Path == pod.HostFile("audit-policy-file"));
        Assert.Equal($"{Root}/kube-apiserver/audit.log", pod.HostFile("audit-log-path"));
    }

    [Fact]
    public void Command_KeepsUnknownAndRepeatedFlags_AndNoWayOut()
    {
        string[] flags = ["--gone=1", "--issuer=a", "--issuer=b", "--etcd-servers=https://live", "--egress-selector-config-file=/e"];

        var command = Copy(With("v1.34.3", flags)).Command(ComponentNames.ApiServer);

        Assert.Equal(["kube-apiserver", "--gone=1", "--issuer=a", "--issuer=b", "--bind-address=127.0.0.1"], command.Take(5));
        Assert.Equal(["https://127.0.0.1:22469"], ComponentPod.FlagsOf(command)["etcd-servers"]);
    }

    [Theory]
    [InlineData("v1.27.1", "-nodelifecycle,", false)]
    [InlineData("v1.28.1", "-node-lifecycle-controller,", false)]
    [InlineData("v1.34.3", "-node-lifecycle-controller,", true)]
    public void Controllers_ThatNeedKubelets_AreOffBeforeTheUsersList(string version, string start, bool hasTaintEviction)
    {
        var command = Copy(With(version, ["--controllers=*,tokencleaner"])).Command(ComponentNames.ControllerManager);

        var controllers = Assert.Single(ComponentPod.FlagsOf(command)["controllers"]);
        Assert.StartsWith(start, controllers, StringComparison.Ordinal);
        Assert.EndsWith(",*,tokencleaner", controllers, StringComparison.Ordinal);
        Assert.Equal(hasTaintEviction, controllers.Contains("-taint-eviction", StringComparison.Ordinal));
    }

    [Fact]
    public void Candidate_WithTheControlsPinnedImages_GetsItsOwnTagExceptForEtcd()
    {
        var candidate = With("v1.34.3", []).After(With("v1.33.4", []));

        Assert.Equal("example:5000/image:v1.34.3", candidate.Pods[ComponentNames.ApiServer].Image);
        Assert.Equal("example:5000/image:old@sha256:0a", candidate.Pods[ComponentNames.Etcd].Image);
    }

    [Fact]
    public void Firewall_AcceptsOnlyTheCopiesPorts_AndThenDropsEverything()
    {
        var rules = DrillFirewall.Script([Ports]).Split('\n').Where(line => line.Contains("skgid", StringComparison.Ordinal)).ToList();

        Assert.All(rules.Take(6), rule => Assert.Matches("127.0.0.1 tcp [ds]port 224(69|70|71) accept$", rule));
        Assert.DoesNotContain(rules.Skip(6), rule => rule.Contains("accept", StringComparison.Ordinal));
        Assert.EndsWith("skgid 60903 counter drop", rules[^1], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/own/mutatingwebhookconfigurations/a", true)]
    [InlineData("/own/validatingwebhookconfigurations/a", true)]
    [InlineData("/own/apiregistration.k8s.io/apiservices/a", true)]
    [InlineData("/own/validatingadmissionpolicies/a", false)]
    public void Keys_OfUnreachableServers_AreLeftOut(string key, bool isLeftOut) =>
        Assert.Equal(isLeftOut, RehearsalCopy.IsLeftOut(System.Text.Encoding.UTF8.GetBytes(key), "/own"));

    [Theory]
    [InlineData(1024, 768, false)]
    [InlineData(2560, 1152, true)]
    [InlineData(64000, 3072, true)]
    public void Memory_DecidesTheLimitsAndWhetherBothCopiesRunAtOnce(long available, long perCopy, bool isConcurrent) =>
        Assert.Equal(
            new RehearsalMemoryPlan(perCopy << 20, isConcurrent),
            RehearsalMemoryPlan.Plan(0, [$"MemAvailable:   {available << 10} kB"])
        );

    [Fact]
    public void Memory_IsShort_TheRefusalSaysHowMuchIsNeeded()
    {
        var error = Assert.Throws<CpctlException>(() =>
            RehearsalMemoryPlan.Plan(100 << 20, ["MemTotal: 9999999 kB", "MemAvailable: 1048576 kB"])
        );

        Assert.Equal((ExitCode.Refused, "1024 MiB are available, and 2624 MiB are needed"), (error.Code, error.Why));
    }

    private static CopyPods Copy(CopySettings settings) =>
        new(settings, "control-0a", new DrillFiles(new NodePaths(), DrillPurpose.Rehearsal), Ports, "/run/cpctl/rehearsal", 1L << 30);

    private static CopySettings Rendered(string version) =>
        CopySettings.Of(
            null,
            RevisionRenderer.Render(new ControlPlaneSpec { Version = version }, new(Guid.Empty, "10.0.0.1:6443", "cpctl")),
            new NodeIdentity("cp1", "10.0.0.1", NodeRole.ControlPlane, Guid.Empty, "10.0.0.1:6443")
        );

    private static CopySettings With(string version, string[] flags) =>
        new(
            version,
            ComponentPod.Components.ToDictionary(
                component => component,
                _ => new ComponentPod { Image = "example:5000/image:old@sha256:0a", Flags = ComponentPod.FlagsOf(flags) },
                StringComparer.Ordinal
            ),
            []
        );
}
