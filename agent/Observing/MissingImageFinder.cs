using Cpctl.Agent.Planning;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient.Runtime;
using Cpctl.NodeLocal.Cri;

namespace Cpctl.Agent.Observing;

/// <summary>
/// Finds the images that the next steps need and the node lacks. Queries the runtime every time, because the kubelet deletes images.
/// </summary>
internal sealed class MissingImageFinder(ICri cri)
{
    private const string Starting = "starting a pod";
    private const string Pulling = "fetching images";
    private const string Remedy = "Check the node's access to the registry, or run `cpctl images load` on the node.";

    private (long Revision, string? Image)? _sandbox;

    /// <summary>
    /// Lists the images that the node lacks for the pods that it is about to start: the static pods whose manifests are not written yet,
    /// the kubelet's test pod, and the pause image.
    /// </summary>
    public async Task<IReadOnlyList<string>> MissingAsync(NodeObservation node, CancellationToken cancellationToken)
    {
        var unwritten = node.Target.Pods.Where(pod => !node.IsWritten(pod)).ToList();
        var needsProof = KubeletSteps.NeedsProof(node);
        var proof = needsProof ? node.Target.Pod(ComponentNames.Agent)?.Images ?? [] : [];
        var remounted = node.Target.Pods.Where(pod => node.StaleMounts.Contains(pod.PodName, StringComparer.Ordinal));
        var missing = await AbsentAsync(unwritten.Concat(remounted).SelectMany(pod => pod.Images).Concat(proof), cancellationToken);

        // Pre-pull the pause image only before a pod is replaced or a restarted kubelet is tested. Otherwise a late pull causes no
        // downtime.
        var replaces = node.LastGood is not null && unwritten.Exists(pod => node.ManifestsOf(pod.Component).Any());
        if ((replaces || needsProof) && await MissingSandboxAsync(node.Target.Number, cancellationToken) is { } sandbox)
            missing.Add(sandbox);
        return missing;
    }

    /// <summary>
    /// Returns an image that the next component to restart lacks, or null. The pause image is ignored: a restart keeps the sandbox.
    /// </summary>
    public async Task<string?> MissingForRestartAsync(NodeObservation node, CancellationToken cancellationToken) =>
        node.RestartNext is { } component && node.Target.Pod(component) is { } pod
            ? (await AbsentAsync(pod.Images, cancellationToken)).FirstOrDefault()
            : null;

    /// <summary>
    /// Reports two kinds of missing image in the node's status: an image that the kubelet needs to restart a stopped pod, and an image that
    /// is still being pulled. Failed pulls are reported elsewhere.
    /// </summary>
    public async Task ReportAsync(NodeObservation node, FailureTracker failures, CancellationToken cancellationToken)
    {
        var stopped = node.Target.Pods.Where(pod => node.LastGood is not null && node.IsWritten(pod) && node.RunOf(pod) is null).ToList();
        var missing = await AbsentAsync(stopped.SelectMany(pod => pod.Images), cancellationToken);
        if (stopped.Count > 0 && node.IsCommitted && await MissingSandboxAsync(node.Target.Number, cancellationToken) is { } sandbox)
            missing.Add(sandbox);

        if (missing.Count > 0)
            failures.Failed(Starting, $"image {missing[0]} is not on the node", Remedy);
        else
            failures.Succeeded(Starting);

        if (node.ImageProblem is null && node.MissingImages.Min(StringComparer.Ordinal) is { } awaited)
            failures.Notice(Pulling, new FailingActivityStatus { Error = $"image {awaited} has not arrived yet", Remedy = Remedy });
        else
            failures.Succeeded(Pulling);
    }

    private async Task<List<string>> AbsentAsync(IEnumerable<string> images, CancellationToken cancellationToken)
    {
        var missing = new List<string>();
        foreach (var image in images.Distinct(StringComparer.Ordinal))
        {
            if (await cri.TryGetImageAsync(image, cancellationToken) is null)
                missing.Add(image);
        }

        return missing;
    }

    private async Task<string?> MissingSandboxAsync(long revision, CancellationToken cancellationToken)
    {
        if (_sandbox?.Revision != revision)
            _sandbox = (revision, await SandboxImageAsync(cancellationToken));
        if (_sandbox.Value.Image is not { } image || await cri.TryGetImageAsync(image, cancellationToken) is not null)
            return null;

        // Forget the cached sandbox image: a user may fix the problem by configuring another one in the runtime.
        _sandbox = null;
        return image;
    }

    /// <summary>
    /// Finds the runtime's sandbox (pause) image. containerd 2 does not report it, so it is then read from the newest sandbox.
    /// </summary>
    private async Task<string?> SandboxImageAsync(CancellationToken cancellationToken) =>
        (await cri.SettingsAsync(cancellationToken)).SandboxImage
        ?? (
            (await cri.ListSandboxesAsync(null, cancellationToken)).Where(one => one.IsReady).MaxBy(one => one.CreatedAt) is { } newest
                ? (await cri.TryGetSandboxAsync(newest.Id, cancellationToken))?.Image
                : null
        );
}
