using System.Text.Json;
using Cpctl.Agent.State;
using Cpctl.Agent.Tests.Simulated;
using Cpctl.Api.Contract.Configuration;
using Cpctl.NodeLocal;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.RevisionStorage;
using Cpctl.TestSupport;

namespace Cpctl.Agent.Tests.State;

/// <summary>An agent writes as root what a revision names: its paths stay where revisions have files.</summary>
[Trait("Category", "Unit")]
public sealed class RevisionPathCheckTests : IDisposable
{
    private readonly DirectoryInfo _root = TemporaryFolder.Create();

    public static TheoryData<string> Outside =>
        new(
            "/etc/cron.d/job",
            "/etc/kubernetes/manifests/../../cron.d/job",
            "/var/lib/cpctl/config/../signers/signers.json",
            "/var/lib/cpctl/config/a/./b",
            "/var/lib/cpctl/config//b",
            "/var/lib/cpctl/config/",
            "/var/lib/cpctl/config",
            "/var/lib/cpctl/configuration/a",
            "/etc/kubernetes/manifests/a/b.yaml",
            "/etc/kubernetes/manifests/.hidden.yaml",
            "/var/lib/kubelet/pki/kubelet.key",
            "/var/lib/cpctl/config/a\0b",
            "../../var/lib/cpctl/config/a",
            "var/lib/cpctl/config/a",
            ""
        );

    [Theory]
    [MemberData(nameof(Outside))]
    public void Read_PathThatLeadsElsewhere_IsRefused(string path)
    {
        var content = RevisionContent.Of([new RevisionFile(path, ComponentNames.Settings, "x")]);
        var bytes = RevisionJson.Write(new Revision(1, content, new Dictionary<string, long> { [ComponentNames.Settings] = 1 }));

        Assert.Contains(
            "not below /etc/kubernetes/manifests",
            Assert.Throws<InvalidDataException>(() => RevisionJson.Read(bytes)).Message,
            StringComparison.Ordinal
        );
    }

    [Theory]
    [MemberData(nameof(Outside))]
    public void TryLoad_IndexThatLeadsElsewhere_IsRefused(string path)
    {
        var paths = new NodePaths(_root.FullName);
        new StagedRevisionStore(paths, TestSpecs.Node).Stage(Simulation.First, 6444, previous: null);
        var index = Path.Combine(paths.Revision(1), "staged.json");
        File.WriteAllBytes(
            index,
            JsonSerializer.SerializeToUtf8Bytes(
                new StagedRevisionIndex(6444, new Dictionary<string, string> { [path] = ComponentNames.Settings }, TestSpecs.Node.Ip),
                AgentStateJson.Default.StagedRevisionIndex
            )
        );

        Assert.Throws<InvalidDataException>(() => new StagedRevisionStore(paths, TestSpecs.Node).TryLoad(1));
    }

    [Fact]
    public void Read_WhatIsRendered_IsTaken() =>
        Assert.Equal(Simulation.First.Content.Hash, RevisionJson.Read(RevisionJson.Write(Simulation.First)).Content.Hash);

    public void Dispose() => _root.Delete(recursive: true);
}
