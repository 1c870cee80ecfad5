using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Tests.Versions;
using Cpctl.StaticPods.Versions;
using Cpctl.TestSupport;

namespace Cpctl.StaticPods.Tests.Rendering;

/// <summary>Every rendered flag is one that the release has: a component does not start with another.</summary>
[Trait("Category", "Unit")]
public class ComponentFlagTests
{
    public static TheoryData<int> Minors => KubernetesVersionTableTests.Minors;

    [Theory]
    [MemberData(nameof(Minors))]
    public void Render_StaticPods_UseOnlyFlagsOfTheRelease(int minor)
    {
        var spec = Spec(minor);
        string[] components = [ComponentNames.Etcd, ComponentNames.ApiServer, ComponentNames.ControllerManager, ComponentNames.Scheduler];
        foreach (var component in components)
        {
            var manifest = TestSpecs.Filled(spec).ManifestOf(component);
            var command = Yaml.Read(manifest)!["spec"]!["containers"]![0]!["command"]!
                .AsArray()
                .Select(argument => (string)argument!)
                .SkipWhile(argument => argument != component)
                .Skip(1);

            AssertKnown(component, component == ComponentNames.Etcd ? ReleaseVersion.Parse(spec.EtcdVersion).Minor : minor, command);
        }
    }

    [Theory]
    [MemberData(nameof(Minors))]
    public void Render_Kubelet_UsesOnlyFlagsOfTheRelease(int minor)
    {
        var environment = TestSpecs.File(Spec(minor), "cpctl.env");
        var arguments = environment.Split("CPCTL_KUBELET_ARGS=\"")[1].Split('"')[0];

        AssertKnown(ComponentNames.Kubelet, minor, arguments.Split(' '));
    }

    private static ControlPlaneSpec Spec(int minor) => new() { Version = $"v1.{minor}.0" };

    private static void AssertKnown(string program, int minor, IEnumerable<string> arguments)
    {
        var names = arguments.Select(argument => argument.Split('=')[0]).ToArray();
        Assert.NotEmpty(names);
        Assert.All(names, name =>
        {
            Assert.StartsWith("--", name, StringComparison.Ordinal);
            Assert.True(ComponentFlagTable.Find(program, name[2..])?.IsIn(minor), $"{program} has no flag {name} in this release");
        });
    }
}
