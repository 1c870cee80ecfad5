using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Pki.Rotation;
using Cpctl.StaticPods.Rendering;
using Cpctl.TestSupport;

namespace Cpctl.StaticPods.Tests.Rendering;

[Trait("Category", "Unit")]
public sealed class RevisionKeysTests
{
    private static readonly string[] NoComponent = [];

    [Fact]
    public void Render_NothingWasEverRotated_IsAsWithoutKeys()
    {
        Assert.Null(RevisionKeys.Of(RevisionWith(null)));
        Assert.Null(RevisionKeys.Mark(null, [RotationName.Etcd]));
    }

    [Fact]
    public void Of_Revision_GivesTheKeysItWasMadeFor()
    {
        var read = RevisionKeys.Of(RevisionWith(Keys(RotationName.Etcd, 3, "a", next: "b")))!;
        Assert.Equal(3, read.Generation);
        Assert.Equal(Keys(RotationName.Etcd, 3, "a", next: "b").KeyRing(RotationName.Etcd), read.KeyRing(RotationName.Etcd));
    }

    [Theory]
    [InlineData(RotationName.Etcd, "etcd kube-apiserver")]
    [InlineData(RotationName.FrontProxy, "kube-apiserver")]
    public void Render_AKeyMoreIsTrusted_RestartsWhatReadsItOnlyOnce(string name, string components)
    {
        var changed = Changed(Keys(name, 1, "a"), Keys(name, 2, "a", next: "b"));
        Assert.Equal(components.Split(' '), changed);
        Assert.Equal(components.Split(' '), Changed(Keys(name, 3, "b", retired: "a"), Keys(name, 4, "b")));
    }

    [Fact]
    public void Render_AnotherOfTheTrustedKeysSigns_RestartsNothing() =>
        Assert.Equal(NoComponent, Changed(Keys(RotationName.Etcd, 2, "a", next: "b"), Keys(RotationName.Etcd, 3, "b", retired: "a")));

    [Theory]
    [InlineData(RotationName.ServiceAccount, "kube-apiserver", "kube-apiserver kube-controller-manager")]
    [InlineData(RotationName.Encryption, "kube-apiserver", "kube-apiserver")]
    public void Render_KeyThatIsReadOnlyOnce_RestartsWhoeverAcceptsItAndWhoeverProducesWithIt(string name, string accepts, string produces)
    {
        Assert.Equal(accepts.Split(' '), Changed(Keys(name, 1, "a"), Keys(name, 2, "a", next: "b")));
        Assert.Equal(produces.Split(' '), Changed(Keys(name, 2, "a", next: "b"), Keys(name, 3, "b", retired: "a")));
        Assert.Equal(produces.Split(' '), Changed(Keys(name, 3, "b", retired: "a"), Keys(name, 4, "b")));
    }

    /// <summary>As long as a key needs the plugin, whatever the spec says by now.</summary>
    [Fact]
    public void Render_AKeyOfAKms_ShowsApiServerAndAgentTheDirectoryOfItsSocket()
    {
        var keys = Keys(RotationName.Encryption, 1, "a", retired: "vault-1");
        keys.KmsEndpoints = ["unix:///run/kms/plugin.sock"];

        var files = NodePlaceholders.Fill(RevisionWith(keys), TestSpecs.Node, 6444);
        foreach (var component in new[] { ComponentNames.ApiServer, ComponentNames.Agent })
        {
            var pod = Yaml.Read(files.ManifestOf(component))!;
            var volume = Assert.Single(pod["spec"]!["volumes"]!.AsArray(), volume => (string?)volume!["name"] == "kms-1");
            Assert.Equal(("/run/kms", "DirectoryOrCreate"), ((string?)volume!["hostPath"]!["path"], (string?)volume["hostPath"]!["type"]));
        }
    }

    private static string[] Changed(ClusterKeysStatus before, ClusterKeysStatus after) =>
        [
            .. Revision
                .After(RevisionWith(before), RevisionWith(after).Content)
                .Changed.Where(component => component != ComponentNames.Keys)
                .Order(StringComparer.Ordinal),
        ];

    private static Revision RevisionWith(ClusterKeysStatus? keys) =>
        TestRevisions.First(TestSpecs.Spec(), TestSpecs.Facts with { Keys = keys });

    private static ClusterKeysStatus Keys(string name, long generation, string active, string? next = null, string? retired = null) =>
        new()
        {
            Generation = generation,
            Lines =
            [
                new KeyRingStatus
                {
                    Name = name,
                    Active = active,
                    Next = next,
                    Retired = retired,
                },
            ],
        };
}
