using Cpctl.Agent.Slots;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Bootstrap.Reset;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Kubelets;

namespace Cpctl.Bootstrap.Install.Endpoint;

/// <summary>
/// Stops this node's bootstrap because an older cluster already uses the same API endpoint. The API server is cut off first, because the
/// load balancer sends requests to both clusters while it answers. The node's files remain until <c>cpctl reset</c> archives them.
/// </summary>
internal sealed class EndpointConflictAborter(NodePaths paths, IApiServerPortSwitch slots, StaticPodStopper stop, NodeFileArchiver archive)
{
    public async Task RunAsync(Action<string> report, CancellationToken cancellationToken)
    {
        LeftClusterMarker.Write(paths);
        await slots.RemoveAsync(cancellationToken);

        // Stop the agent before the other pods, because it restores manifests and the redirect of port 6443 to the API server. Then
        // remove that redirect a second time, in case the agent has restored it.
        await EndAsync(pod => pod.StartsWith(ComponentNames.Agent, StringComparison.Ordinal), report, cancellationToken);
        await slots.RemoveAsync(cancellationToken);
        await EndAsync(_ => true, report, cancellationToken);
    }

    private async Task EndAsync(Func<string, bool> which, Action<string> report, CancellationToken cancellationToken)
    {
        // Skip files with a leading dot, as the kubelet does: they are still being written.
        var pods = Directory
            .EnumerateFiles(paths.ManifestsDirectory, "*.yaml")
            .Select(path => Path.GetFileNameWithoutExtension(path))
            .Where(pod => !pod.StartsWith('.') && which(pod))
            .ToList();
        foreach (var pod in pods)
            archive.Move(paths.Manifest(pod));
        if (pods.Count > 0)
            await stop.UntilGoneAsync(pods, TimeSpan.Zero, report, cancellationToken);
    }
}
