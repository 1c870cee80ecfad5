using Cpctl.Agent.Tests.Simulated;
using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Rendering;
using Cpctl.TestSupport;

namespace Cpctl.Agent.Tests.MainLoop;

/// <summary>A kubelet that comes from an image, and the way back to the one before.</summary>
[Trait("Category", "Unit")]
public sealed class KubeletBinarySimulationTests : IDisposable
{
    private readonly Simulation _node = new();

    private string Started => File.ReadAllText(_node.Paths.KubeletStartedFile);

    private string[] Programs =>
        [.. Directory.GetDirectories(_node.Paths.KubeletProgramsDirectory).Select(path => Path.GetFileName(path)!)];

    public void Dispose() => _node.Dispose();

    [Fact]
    public async Task NewKubelet_Works_IsTakenOutOfItsImageAndProved()
    {
        await _node.AfterFirstRevisionAsync();
        var image = Offer(Simulation.First, "v1.20.3");

        await _node.ConvergeAsync();

        Assert.Equal(2, _node.State.LastGood);
        Assert.Equal($"{KubeletBinary.Of(image)!.Path}\nKubernetes v1.20.3\n", Started);
        Assert.Equal(new KubeletStatus { Version = "v1.20.3", Image = image }, _node.Report!.Node.Status!.Kubelet);
        Assert.Contains("note that the kubelet starts pods", _node.Steps);
        Assert.Empty(_node.Node.Violations);
    }

    [Theory]
    [InlineData("Kubernetes v1.19.0", "has a kubelet of another version, v1.19.0")]
    [InlineData("no such program", "does not run on this node")]
    public async Task NewKubelet_IsNotWhatItsTagSays_GoesBackToTheOneBefore(string answer, string reason)
    {
        await _node.AfterFirstRevisionAsync();
        _node.Node.Images.Answer = _ => answer;
        Offer(Simulation.First, "v1.20.3");

        await _node.UntilFallenBackAsync(from: 2);

        Assert.Contains(reason, _node.State.FailureReason, StringComparison.Ordinal);
        Assert.Equal("/usr/bin/kubelet\nKubernetes v1.20.2\n", Started);
        Assert.Equal(1, _node.State.LastGood);
    }

    [Theory]
    [InlineData("v1.19.0", true)]
    [InlineData("v1.20.2", false)]
    public async Task NewKubelet_OnlyOfAnotherMinorVersion_FindsTheUidsOfTheRunningPodsInTheirManifests(string before, bool isPinned)
    {
        await _node.AfterFirstRevisionAsync();
        await File.WriteAllTextAsync(_node.Paths.KubeletStartedFile, $"/usr/bin/kubelet\nKubernetes {before}\n", Cancellation);
        var pods = _node.Node.Alive.ToList();
        Offer(Simulation.First, "v1.20.3");

        await _node.ConvergeAsync();

        Assert.Equal(2, _node.State.LastGood);
        Assert.Contains(pods, pod => pod.Name == "etcd-r1");
        foreach (var pod in pods)
        {
            var text = await File.ReadAllTextAsync(_node.Paths.Manifest(pod.Name), Cancellation);
            Assert.Equal(isPinned, text.Contains($"\nmetadata:\n  uid: '{pod.Id}'\n", StringComparison.Ordinal));
            Assert.True(pod.IsRunning);
        }
    }

    [Fact]
    public async Task OwnKubelet_TooOldForTheCluster_GoesBackToTheImage()
    {
        await _node.AfterFirstRevisionAsync();
        var image = Offer(Simulation.First, "v1.20.3");
        await _node.ConvergeAsync();
        var second = Revision.After(Simulation.First, RevisionRenderer.Render(TestSpecs.Spec("v1.22.0"), TestSpecs.Facts));
        _node.Offer(Revision.After(second, RevisionRenderer.Render(TestSpecs.Spec("v1.23.0"), TestSpecs.Facts)));

        await _node.UntilFallenBackAsync(from: 3);

        Assert.Contains("the machine's own kubelet is too old", _node.State.FailureReason, StringComparison.Ordinal);
        Assert.Equal(image, _node.Report!.Node.Status!.Kubelet!.Image);
        Assert.Contains("\n  uid: ", await File.ReadAllTextAsync(_node.Paths.Manifest("etcd-r1"), Cancellation), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("opt/kubelet", false, "it has no file /usr/local/bin/kubelet or ")]
    [InlineData("usr/local/bin/kubelet", true, "can't start a kubelet from an image")]
    public async Task NewKubelet_ImageOrUnitIsUnfit_IsRefusedBeforeAnythingChanges(string place, bool hasEarlierUnit, string reason)
    {
        (_node.Node.Images.Place, _node.Node.HasEarlierUnit) = (place, hasEarlierUnit);
        await _node.AfterFirstRevisionAsync();
        Offer(Simulation.First, "v1.20.3");

        await _node.UntilAsync(() => _node.State.Failed == 2);

        Assert.Contains(reason, _node.State.FailureReason, StringComparison.Ordinal);
        Assert.DoesNotContain("write the kubelet's configuration", _node.Steps);
    }

    [Fact]
    public async Task NewKubelets_OneAfterTheOther_ThePresentOneAndTheOneBeforeStay()
    {
        await _node.AfterFirstRevisionAsync();
        var last = Simulation.First;
        foreach (var version in new[] { "v1.20.3", "v1.20.4", "v1.20.5" })
        {
            Offer(last, version);
            await _node.ConvergeAsync();
            last = _node.Api.Revisions[last.Number + 1];
        }

        Assert.Equal(["v1.20.4", "v1.20.5"], Programs.Select(name => name.Split('-')[0]).Order());
    }

    /// <summary>The next revision, with which the node's kubelet comes from an image of this version.</summary>
    private string Offer(Revision previous, string version)
    {
        var image = $"registry.k8s.io/kubelet:{version}";
        var given = PoolKubelet.Write(
            new KubeletSpec
            {
                Source = new KubeletSourceSpec { Type = KubeletSourceSpec.ImageType, Image = image },
            }
        );
        var facts = TestSpecs.Facts with
        {
            PoolKubelets = new Dictionary<string, PoolKubelet> { [TestSpecs.Node.Name] = PoolKubelet.Read(given)! },
        };
        _node.Offer(Revision.After(previous, RevisionRenderer.Render(TestSpecs.Spec(), facts)));
        return image;
    }
}
