using System.Globalization;
using Cpctl.Agent.Machine;
using Cpctl.Agent.Planning;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal.Cri;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Rendering.Components;

namespace Cpctl.Agent.Observing;

/// <summary>Observes static pods through the container runtime, which is more current than the API and works without it.</summary>
internal sealed class PodObserver(ICri cri, string nodeName)
{
    private static readonly string[] Namespaces = ["kube-system", WellKnownNames.SystemNamespace];

    /// <summary>The running containers, in the order of first sight. Their times mislead once the clock is set back.</summary>
    private List<string> _started = [];

    /// <summary>Every cpctl pod that the runtime has a record of. A static pod's name ends with the node's name.</summary>
    public async Task<IReadOnlyList<RuntimePod>> ObserveAsync(CancellationToken cancellationToken)
    {
        var sandboxes = await cri.ListSandboxesAsync(null, cancellationToken);
        var all = await cri.ListContainersAsync(null, null, cancellationToken);
        var containers = all.ToLookup(container => container.SandboxId, StringComparer.Ordinal);
        var running = all.Where(one => one.State == CriContainerState.Running).OrderBy(one => one.CreatedAt).Select(one => one.Id);
        var live = all.Where(one => one.State != CriContainerState.Exited).Select(one => one.Id);
        var started = _started = [.. _started.Intersect(live, StringComparer.Ordinal).Union(running, StringComparer.Ordinal)];
        return
        [
            .. sandboxes
                .Where(sandbox => Namespaces.Contains(sandbox.Namespace, StringComparer.Ordinal) && IsOurs(sandbox.Name))
                .GroupBy(sandbox => (Name: BareName(sandbox.Name), Revision: RevisionOf(sandbox)))
                .Select(pod => ToRun(pod.Key.Name, pod.Key.Revision, pod, pod.SelectMany(sandbox => containers[sandbox.Id])))
                .Select(run => run.IsRunning ? run with { StartOrder = started.IndexOf(run.ContainerId!) } : run),
        ];
    }

    private static RuntimePod ToRun(string name, long? revision, IEnumerable<CriSandbox> sandboxes, IEnumerable<CriContainer> all)
    {
        var containers = all.OrderBy(container => container.CreatedAt).ToList();
        var running = containers.FindLast(container => container.State == CriContainerState.Running);
        var live = running ?? containers.FindLast(container => container.State != CriContainerState.Exited);
        var exited = containers.FindLast(container => container.State == CriContainerState.Exited);
        return new RuntimePod(
            name,
            revision,
            running?.CreatedAt,
            live is not null,
            live?.Id,
            containers.Count == 0 ? 0 : containers[^1].Attempt,
            exited is null ? null : new ExitedContainer(exited.Id, exited.CreatedAt)
        )
        {
            Uid = sandboxes.FirstOrDefault(sandbox => sandbox.Id == running?.SandboxId)?.Uid,
            HasKeptSandbox = exited is not null && exited.SandboxId == running?.SandboxId,
        };
    }

    private static long? RevisionOf(CriSandbox sandbox) =>
        sandbox.Labels.TryGetValue(PodLabels.Revision, out var text)
        && long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var revision)
            ? revision
            : null;

    private bool IsOurs(string mirrorName) =>
        mirrorName.EndsWith("-" + nodeName, StringComparison.Ordinal)
        && BareName(mirrorName) is var name
        && (
            name is ManifestFile.BootstrapEtcd or KubeletTestPodManifest.PodName or MachineHealthCheck.PodName
            || ManifestFile.ComponentOf(name) is not null
        );

    private string BareName(string mirrorName) => mirrorName[..^(nodeName.Length + 1)];
}
