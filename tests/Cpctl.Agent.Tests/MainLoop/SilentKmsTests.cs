using Cpctl.Agent.Planning;
using Cpctl.Api.Contract.Configuration;
using static Cpctl.Agent.Tests.Planning.Observations;

namespace Cpctl.Agent.Tests.MainLoop;

/// <summary>What an agent does while a KMS plugin that its API server needs does not answer.</summary>
[Trait("Category", "Unit")]
public sealed class SilentKmsTests
{
    [Theory]
    [InlineData(null, true, "redirect port 6443 to 6445")]
    [InlineData(null, false, "wait: the KMS plugin at unix:///run/kms/plugin.sock can't be used: it does not answer")]
    [InlineData(6445, true, "wait: the KMS plugin at unix:///run/kms/plugin.sock can't be used: it does not answer")]
    public void Next_NodeRestartedWithoutItsKms_OpensThePortToTheServerThatRunsAndWaits(int? redirect, bool runs, string expected)
    {
        var node = Settled with
        {
            Redirect = redirect,
            KmsPlugins = SilentKms,
            Pods = [.. Settled.Pods.Where(run => runs || run.PodName != "kube-apiserver-r2")],
            Health = new Dictionary<string, PodHealth>(Settled.Health, StringComparer.Ordinal)
            {
                ["kube-apiserver-r2"] = PodHealth.Bad("kms-providers failed"),
            },
        };

        Assert.Equal(expected, ApplyStepPlanner.Next(node).Text);
    }

    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 0)]
    [InlineData(true, 3600)]
    public void Next_NodeRestartedWithoutItsKmsDuringARollout_OpensThePortToTheServerFromBefore(bool isStarted, int waited)
    {
        var node = RestartedDuringARollout(waited) with
        {
            Manifests =
            [
                .. Settled.Manifests.Where(manifest => isStarted || manifest.Component != ComponentNames.ApiServer),
                new ManifestFile("kube-apiserver-r1", "--secure-port=6444"),
            ],
            Pods = [.. Settled.Pods.Where(run => isStarted || run.PodName != "kube-apiserver-r2"), Run("kube-apiserver-r1", 1, 1)],
        };

        Assert.Equal(new ApplyStep.Redirect(6444), ApplyStepPlanner.Next(node));
    }

    /// <summary>The kubelet starts both, in any order.</summary>
    [Theory]
    [InlineData(0, "wait: the KMS plugin at unix:///run/kms/plugin.sock can't be used: it does not answer")]
    [InlineData(3600, "redirect port 6443 to 6445")]
    public void Next_NodeRestartedWithoutItsKmsDuringARollout_WaitsForTheServerFromBeforeUnlessItDoesNotStart(int waited, string expected)
    {
        var node = RestartedDuringARollout(waited) with
        {
            Manifests = [.. Settled.Manifests, new ManifestFile("kube-apiserver-r1", "--secure-port=6444")],
        };

        Assert.Equal(expected, ApplyStepPlanner.Next(node).Text);
    }

    [Fact]
    public void Next_PluginIsLostAfterTheNewApiServerWasStarted_TheRevisionHasNotFailed()
    {
        var node = Settled with
        {
            LastGood = 1,
            Health = new Dictionary<string, PodHealth>(StringComparer.Ordinal),
            Waited = new Dictionary<string, TimeSpan>(StringComparer.Ordinal)
            {
                [WaitTimerKeys.Component(ComponentNames.ApiServer)] = TimeSpan.FromDays(1),
            },
        };

        Assert.IsType<ApplyStep.FallBack>(ApplyStepPlanner.Next(node));
        Assert.Equal(WaitTimerKeys.Others, Assert.IsType<ApplyStep.Wait>(ApplyStepPlanner.Next(node with { KmsPlugins = SilentKms })).Key);

        // Unless the kubelet's change may have stopped the plugin's pod.
        Assert.IsType<ApplyStep.FallBack>(
            ApplyStepPlanner.Next(node with { KmsPlugins = SilentKms, KubeletIsRewritten = true, KubeletIsProved = true })
        );
    }

    private static NodeObservation RestartedDuringARollout(int waited) =>
        Settled with
        {
            LastGood = 1,
            Redirect = null,
            KmsPlugins = SilentKms,
            Health = new Dictionary<string, PodHealth>(StringComparer.Ordinal),
            Waited = new Dictionary<string, TimeSpan>(StringComparer.Ordinal) { [WaitTimerKeys.Others] = TimeSpan.FromSeconds(waited) },
        };
}
