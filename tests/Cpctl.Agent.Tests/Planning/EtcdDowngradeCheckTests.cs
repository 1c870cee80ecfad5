using Cpctl.Agent.Planning;
using Cpctl.Agent.Reporting;
using Cpctl.Agent.State;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Rendering;
using static Cpctl.Agent.Tests.Planning.Observations;

namespace Cpctl.Agent.Tests.Planning;

/// <summary>etcd goes back to an older release only while its data can still be read by it.</summary>
[Trait("Category", "Unit")]
public sealed class EtcdDowngradeCheckTests
{
    /// <summary>Builds an observation in which the newer etcd of revision 3 runs, and the target is revision 2 with etcd 3.4.</summary>
    private static NodeObservation GoingBack(string writtenFor, long lastGood = 2) =>
        Settled with
        {
            Target = new TargetRevision(
                2,
                6445,
                Target.Pods,
                [new RevisionFile(NodeSettings.FilePath, ComponentNames.Settings, "version: v1.20.2\netcd:\n  version: 3.4.23\n")]
            ),
            LastGood = lastGood,
            Manifests = [.. ManifestsWithout(ComponentNames.Etcd), new ManifestFile("etcd-r3", "etcd-r3")],
            Pods = [.. PodsWithout("etcd-r2"), Run("etcd-r3", 3, 1)],
            Etcd = Settled.Etcd with { WrittenFor = ReleaseVersion.Parse(writtenFor) },
        };

    [Fact]
    public void Next_DataStillOfTheOldRelease_GoesBack()
    {
        var step = Assert.IsType<ApplyStep.WriteManifest>(ApplyStepPlanner.Next(GoingBack("3.4.0")));

        Assert.Equal("etcd-r2", step.Pod.PodName);
    }

    [Fact]
    public void Next_DataOfTheNewerRelease_EtcdStaysAndTheRestGoesBack()
    {
        var node = GoingBack("3.5.0");

        Assert.IsType<ApplyStep.Idle>(ApplyStepPlanner.Next(node));
        var scheduler = node.Target.Pod(ComponentNames.Scheduler)!;
        var changed = node with
        {
            Manifests =
            [
                .. node.Manifests.Where(manifest => manifest.PodName != scheduler.PodName),
                new ManifestFile(scheduler.PodName, "revision 3's"),
            ],
        };
        Assert.Equal(scheduler.PodName, Assert.IsType<ApplyStep.RemoveManifest>(ApplyStepPlanner.Next(changed)).PodName);
    }

    [Fact]
    public void Build_DataOfTheNewerRelease_TheStatusSaysThatEtcdStays()
    {
        var node = GoingBack("3.5.0");

        var etcd = NodeStatusBuilder
            .Build(new AgentState { LastGood = 2, Failed = 3 }, node, ApplyStepPlanner.Next(node), null, [], null, "10.0.0.1", "1")
            .Components.Single(component => component.Name == ComponentNames.Etcd);

        Assert.Equal((true, 3L), (etcd.Ready, etcd.Revision));
        Assert.Equal("it stays on a newer version: etcd's data was written for 3.5, which 3.4.23 can't read", etcd.Message);
    }

    [Fact]
    public void Next_DataOfTheNewerReleaseAndEtcdNotWell_WaitsAndSaysWhy()
    {
        var node = GoingBack("3.5.0");

        var step = Assert.IsType<ApplyStep.Wait>(
            ApplyStepPlanner.Next(node with { Etcd = node.Etcd with { Health = PodHealth.Bad("no leader") } })
        );

        Assert.Equal(ComponentNames.Etcd, step.Component);
        Assert.Contains("etcd's data was written for 3.5, which 3.4.23 can't read", step.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void Next_NewTargetThatCannotReadTheData_IsRefusedBeforeAnythingIsTouched()
    {
        var step = Assert.IsType<ApplyStep.FallBack>(ApplyStepPlanner.Next(GoingBack("3.5.0", lastGood: 1)));

        Assert.Equal((2, ComponentNames.Etcd), (step.Revision, step.Component));
    }

    [Fact]
    public void Next_AnyObservationWithNewerData_NeverStartsTheOlderEtcd() =>
        ForAnyObservation(any =>
        {
            var node = any with
            {
                Target = GoingBack("3.5.0").Target,
                Etcd = any.Etcd with { HasData = true, WrittenFor = ReleaseVersion.Parse("3.5.0") },
            };

            Assert.False(ApplyStepPlanner.Next(node) is ApplyStep.WriteManifest { Pod.Component: ComponentNames.Etcd });
        });
}
