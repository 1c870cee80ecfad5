using Cpctl.Agent.Planning;
using Cpctl.Agent.VirtualIP;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient.Runtime;
using Cpctl.NodeLocal;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Rendering.Components;
using Cpctl.StaticPods.Reservations;
using Cpctl.StaticPods.RevisionStorage;

namespace Cpctl.Agent.MainLoop;

/// <summary>
/// Runs the checks of node capacity and of the virtual IP that the next step needs (<see cref="StepPreconditions"/>), and adds their
/// results to the observation.
/// </summary>
/// <param name="readRoom">Reads the node's free resources, not counting the pods that match <see cref="IsCountedFromDisk"/>.</param>
internal sealed class RevisionPreflightChecks(
    NodePaths paths,
    Func<CancellationToken, Task<NodeCapacity?>> readRoom,
    VirtualIPCheck address,
    FailureTracker failures
)
{
    private const string Activity = "checking the next revision";

    private (long Revision, VirtualIPSpec? Spec)? _lastGood;

    /// <summary>
    /// Whether a static pod's resource requests are counted from its manifest, because its mirror pod appears and disappears late.
    /// </summary>
    public static bool IsCountedFromDisk(string podName) => ManifestFile.IsOurs(podName) || podName == KubeletTestPodManifest.PodName;

    public async Task<NodeObservation> RunAsync(NodeObservation node, CancellationToken cancellationToken)
    {
        var step = ApplyStepPlanner.Next(node);
        if (StepPreconditions.NeedsCapacity(step, node))
        {
            node = node with { Room = await RoomAsync(node, cancellationToken) };
        }
        else if (StepPreconditions.NeedsAddress(step, node) && node.Target.VirtualIP is { } wanted)
        {
            var from = AddressOf(node.LastGood!.Value);
            node = node with { VirtualIPFault = await address.FaultAsync(from, wanted, node.IsPrepared, cancellationToken) };
        }

        if (StepPreconditions.Obstacle(step, node) is ApplyStep.Wait wait)
            failures.Failed(Activity, wait.Reason);
        else
            failures.Succeeded(Activity);
        return node;
    }

    private async Task<FreeNodeCapacity?> RoomAsync(NodeObservation node, CancellationToken cancellationToken)
    {
        try
        {
            return await readRoom(cancellationToken) is { } room ? new(room.Free.Plus(KubeletChange(node, room.Capacity))) : null;
        }
        catch (IOException e)
        {
            return new(default, e.Message);
        }
    }

    /// <summary>
    /// Returns by how much the target revision's kubelet settings change the node's allocatable resources. A rollout updates the kubelet
    /// first, so the revision's pods must fit into the changed amount.
    /// </summary>
    private ResourceAmounts KubeletChange(NodeObservation node, ResourceAmounts capacity)
    {
        if (!node.KubeletFilesDiffer || !File.Exists(paths.KubeletConfigFile) || !File.Exists(paths.KubeletEnvironmentFile))
            return default;

        try
        {
            return Allocatable(Wanted).Minus(Allocatable(File.ReadAllText));
        }
        catch (YamlFormatException)
        {
            // The kubelet's configuration on disk is damaged. Assume no change; the revision repairs the file.
            return default;
        }

        ResourceAmounts Allocatable(Func<string, string> read) =>
            KubeletAllocatable.Allocatable(capacity, read(paths.KubeletConfigFile), read(paths.KubeletEnvironmentFile));

        string Wanted(string path) => node.Target.KubeletFiles.FirstOrDefault(file => paths.At(file.Path) == path)?.Text ?? "";
    }

    private VirtualIPSpec? AddressOf(long revision)
    {
        if (_lastGood?.Revision == revision)
            return _lastGood.Value.Spec;

        try
        {
            _lastGood = (revision, new RevisionsOnDisk(paths).TryRead(revision) is { } good ? NodeSettings.Of(good).VirtualIP : null);
            return _lastGood.Value.Spec;
        }
        catch (InvalidDataException)
        {
            // Without readable settings, the virtual IP is checked as if it were new.
            return null;
        }
    }
}
