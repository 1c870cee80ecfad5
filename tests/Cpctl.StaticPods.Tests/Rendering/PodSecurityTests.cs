using Cpctl.Api.Contract.Configuration;
using Cpctl.StaticPods.Rendering;
using Cpctl.TestSupport;

namespace Cpctl.StaticPods.Tests.Rendering;

[Trait("Category", "Unit")]
public class PodSecurityTests
{
    // What each component's capabilities are, in full: a component without an entry fails, so that a new one is decided on.
    private static readonly Dictionary<string, string> Capabilities = new(StringComparer.Ordinal)
    {
        [ComponentNames.Etcd] = """{"drop":["ALL"]}""",
        [ComponentNames.ApiServer] = """{"drop":["ALL"],"add":["NET_BIND_SERVICE"]}""",
        [ComponentNames.ControllerManager] = """{"drop":["ALL"]}""",
        [ComponentNames.Scheduler] = """{"drop":["ALL"]}""",
        [ComponentNames.Operator] = """{"drop":["ALL"]}""",
        [ComponentNames.Agent] = """{"drop":["ALL"],"add":["CHOWN","DAC_OVERRIDE","FOWNER","NET_ADMIN"]}""",
    };

    // The others read what is root's, and write: docs/security.md says what.
    private static readonly Dictionary<string, int> Users = new(StringComparer.Ordinal)
    {
        [ComponentNames.ControllerManager] = 60901,
        [ComponentNames.Scheduler] = 60902,
    };

    private static readonly IReadOnlyList<RevisionFile> Files = TestSpecs.Filled(TestSpecs.Spec(), slotPort: 6445);

    public static TheoryData<string> Components => [.. StaticPod.All.Select(pod => pod.Component)];

    [Theory]
    [MemberData(nameof(Components))]
    public void Render_StaticPod_MayDoNoMoreThanItsComponentNeeds(string component)
    {
        var spec = Yaml.Read(Files.ManifestOf(component))!["spec"]!;

        Assert.Equal("""{"seccompProfile":{"type":"RuntimeDefault"}}""", spec["securityContext"]!.ToJsonString());
        Assert.Null(spec["initContainers"]);
        var container = Assert.Single(spec["containers"]!.AsArray())!;
        Assert.Equal(
            $$"""{"allowPrivilegeEscalation":false,"readOnlyRootFilesystem":true,"capabilities":{{Capabilities[component]}}{{RunsAs(component)}}}""",
            container["securityContext"]!.ToJsonString()
        );
    }

    [Theory]
    [InlineData("/etc/kubernetes/pki/extra-ca.crt", "/etc/kubernetes/pki")]
    [InlineData("/usr/share/ca.crt", "/var/lib/cpctl/credentials/kube-scheduler")]
    public void Render_ArgumentThatNamesAFile_FindsIt(string file, string mounted)
    {
        var spec = TestSpecs.Spec();
        spec.Scheduler.ExtraArgs = new Dictionary<string, string>(StringComparer.Ordinal) { ["tls-cert-file"] = file };

        var pod = Yaml.Read(TestSpecs.Filled(spec).ManifestOf(ComponentNames.Scheduler))!["spec"]!;

        Assert.Contains(pod["volumes"]!.AsArray(), volume => (string?)volume!["hostPath"]!["path"] == mounted);

        // What a user has put there is root's.
        Assert.Equal(mounted == "/etc/kubernetes/pki", pod["containers"]![0]!["securityContext"]!["runAsUser"] is null);
    }

    [Theory]
    [InlineData("v", true)]
    [InlineData("tls-cipher-suites", false)]
    [InlineData("cert-dir", false)]
    public void Render_Scheduler_ServesItsClientCertificateUnlessTheUserSetsUpTls(string flag, bool isServed)
    {
        var spec = TestSpecs.Spec();
        spec.Scheduler.ExtraArgs = new Dictionary<string, string>(StringComparer.Ordinal) { [flag] = "2" };

        var manifest = TestSpecs.Filled(spec).ManifestOf(ComponentNames.Scheduler);

        Assert.Equal(isServed, manifest.Contains("--tls-cert-file=/etc/kubernetes/pki/scheduler.crt", StringComparison.Ordinal));
    }

    private static string RunsAs(string component) =>
        Users.TryGetValue(component, out var user) ? $$""","runAsNonRoot":true,"runAsUser":{{user}},"runAsGroup":{{user}}""" : "";

    [Fact]
    public void Render_SchedulerAndControllerManager_WriteNothingOnTheHost()
    {
        foreach (var component in new[] { ComponentNames.Scheduler, ComponentNames.ControllerManager })
        {
            var spec = Yaml.Read(Files.ManifestOf(component))!["spec"]!;
            var mounts = spec["containers"]![0]!["volumeMounts"]!.AsArray();

            Assert.NotEmpty(mounts);
            Assert.All(mounts, mount => Assert.True((bool?)mount!["readOnly"], $"{component} writes to {mount!["mountPath"]}"));
            Assert.Null(spec["hostPID"]);
        }
    }
}
