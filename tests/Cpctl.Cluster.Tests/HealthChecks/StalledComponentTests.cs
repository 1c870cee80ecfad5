using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using static Cpctl.Cluster.Tests.TestObjects;

namespace Cpctl.Cluster.Tests.HealthChecks;

/// <summary>The scheduler or the controller manager answers, but does no work.</summary>
[Trait("Category", "Unit")]
public sealed class StalledComponentTests
{
    private readonly WatchedCluster _cluster = new();

    [Theory]
    [InlineData(ComponentNames.Scheduler)]
    [InlineData(ComponentNames.ControllerManager)]
    public async Task Observe_LeaseStandsStill_NamesTheComponent(string component)
    {
        await _cluster.WatchAsync(0);
        _cluster.Renewing.Remove(component);

        await _cluster.ReportsAfterAsync(
            30,
            $"ComponentStalled: {component} answers on cp1, cp2, cp3, but has not renewed its lease since"
        );
    }

    [Fact]
    public async Task Observe_ApiWasDown_DoesNotBlameTheComponents()
    {
        await _cluster.WatchAsync(0);
        _cluster.Renewing.Clear();
        await _cluster.WatchAsync(10);
        _cluster.Api.Refuse = (_, _) => new KubernetesTransportException("no answer", null);
        await Assert.ThrowsAsync<KubernetesTransportException>(() => _cluster.WatchAsync(0));
        _cluster.Api.Refuse = (_, _) => null;
        _cluster.Time.Advance(TimeSpan.FromSeconds(20));

        await _cluster.QuietAsync(20);
    }

    [Fact]
    public async Task Observe_SchedulerHasAnotherLeaseAndName_ExpectsNeither()
    {
        _cluster.ControlPlane.Spec.Scheduler.Configuration = Yaml.ReadAll(
                "{leaderElection: {resourceName: mine}, profiles: [{schedulerName: mine}]}"
            )[0]
            .AsObject();
        _cluster.Renewing.Remove(ComponentNames.Scheduler);
        _cluster.PutPod("web", "1", new(), isScheduled: false);

        await _cluster.QuietAsync(120);
    }

    [Fact]
    public async Task Observe_PodGetsNoDecision_NamesTheScheduler()
    {
        _cluster.PutPod("web", "1", new(), isScheduled: false);
        await _cluster.ReportsAfterAsync(
            40,
            "ComponentStalled: kube-scheduler answers on cp1, cp2, cp3, but neither schedules nor refuses pod"
        );
    }

    [Fact]
    public async Task Observe_LongQueueMovesAndOthersWaitForVolumesOrRoom_IsNoFault()
    {
        var claimed = new PodSpec { Volumes = [new() { PersistentVolumeClaim = [] }] };
        _cluster.Api.Put(ResourceTypes.Pods, new Pod { Metadata = { Name = "db", Namespace = "default" }, Spec = claimed });
        _cluster.PutPod("big", "1", new() { Conditions = [Condition("PodScheduled", "False")] }, isScheduled: false);
        var queue = new Queue<Pod>(
            Enumerable
                .Range(0, 20)
                .Select(number => new Pod
                {
                    Metadata =
                    {
                        Name = $"p{number}",
                        Uid = $"p{number}",
                        Namespace = "default",
                        CreationTimestamp = _cluster.Time.GetUtcNow().AddSeconds(number),
                    },
                    Spec = new(),
                })
        );
        queue.ToList().ForEach(pod => _cluster.Api.Put(ResourceTypes.Pods, pod));

        await _cluster.WatchAsync(200, () =>
        {
            Assert.Empty(_cluster.Faults);
            _cluster.Api.Put(ResourceTypes.Pods, queue.Dequeue() with { Spec = new() { NodeName = "cp1" } });
        });
        await _cluster.QuietAsync(60);
    }

    [Fact]
    public async Task Observe_LeaseIsHeldForAYear_NamesTheComponent()
    {
        _cluster.Renewing.Remove(ComponentNames.Scheduler);
        var spec = new LeaseSpec { RenewTime = _cluster.Time.GetUtcNow(), LeaseDurationSeconds = 31_536_000 };
        _cluster.Api.Put(
            ResourceTypes.Leases,
            new Lease { Metadata = { Namespace = "kube-system", Name = "kube-scheduler" }, Spec = spec }
        );

        await _cluster.ReportsAfterAsync(50, "ComponentStalled: kube-scheduler");
    }

    [Fact]
    public async Task Observe_UsersDeploymentIsUnobserved_IsAFaultUnlessItsReplicaSetIsRefused()
    {
        var deployment = new Workload
        {
            Metadata =
            {
                Namespace = "shop",
                Name = "web",
                Generation = 1,
            },
        };
        _cluster.Api.Put(ResourceTypes.Deployments, deployment);
        await _cluster.ReportsAfterAsync(40, "ComponentStalled: kube-controller-manager");
        Assert.Contains("Deployment shop/web", _cluster.Faults, StringComparison.Ordinal);

        deployment.Status.Conditions = [Condition("Progressing", "False")];
        _cluster.Api.Put(ResourceTypes.Deployments, deployment);
        await _cluster.QuietAsync(120);
    }

    [Theory]
    [InlineData("coredns")]
    [InlineData("kube-proxy")]
    public async Task Observe_GenerationIsNeverObserved_NamesTheControllerManager(string name)
    {
        _cluster.PutWorkload(name, generation: 2);
        await _cluster.ReportsAfterAsync(
            40,
            "ComponentStalled: kube-controller-manager answers on cp1, cp2, cp3, but does not act on the last change"
        );
    }
}
