using Cpctl.KubeClient;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Registries;

namespace Cpctl.Agent.Registries;

/// <summary>
/// Tests new registry credentials before the kubelet gets them, by pulling the node's own images by digest with the current credentials and
/// with the new ones. Like the kubelet, it does not fall back to an anonymous pull.
/// </summary>
internal sealed class RegistryCredentialsPullCheck(ICri cri, TimeProvider time)
{
    /// <param name="isTurn">Whether the rollout has reached this node. If not, the new credentials are sent only if a registry refuses the
    /// current ones.</param>
    /// <returns>AreNeeded: the new credentials fix a refused pull. Failure: a pull that they break; null if none.</returns>
    /// <exception cref="CriException">The runtime does not answer.</exception>
    public async Task<(bool AreNeeded, string? Failure)> RunAsync(
        DockerConfigCredentials present,
        DockerConfigCredentials wanted,
        bool isTurn,
        CancellationToken cancellationToken
    )
    {
        var images = (await cri.ListImagesAsync(cancellationToken))
            .OrderBy(image => image.SizeBytes)
            .SelectMany(image => image.Digests)
            .Where(image => wanted.For(image) != present.For(image))
            .GroupBy(image => (image.Split('/')[0], wanted.For(image)))
            .SelectMany(alike => alike.Take(RegistryPullTest.MostImages))
            .ToArray();
        var before = await Task.WhenAll(images.Select(image => PullAsync(image, present, RegistryPullTest.LimitBefore, cancellationToken)));
        var worked = images.Where((_, i) => before[i] is null).ToArray();
        var refused = images.Where((_, i) => before[i] is { IsRefusal: true }).ToArray();
        if (!isTurn && refused.Length == 0)
            return (false, null);

        var after = await Task.WhenAll(
            worked.Concat(refused).Select(image => PullAsync(image, wanted, RegistryPullTest.LimitAfter, cancellationToken))
        );
        var broken = worked.Zip(after).Where(pull => pull.Second is not null);
        return (
            after.Skip(worked.Length).Any(failure => failure is null),
            broken.Select(pull => $"image {pull.First} can't be pulled with the new credentials: {pull.Second!.Why}").FirstOrDefault()
        );
    }

    private async Task<PullFailure?> PullAsync(
        string image,
        DockerConfigCredentials file,
        TimeSpan limit,
        CancellationToken cancellationToken
    )
    {
        using var timeout = new TimeoutToken(limit, time, cancellationToken);
        try
        {
            await cri.PullImageAsync(image, file.For(image), timeout.Token);
            return null;
        }
        catch (Exception e) when (e is CriException { IsUnreachable: false } || timeout.TimedOut)
        {
            var said = timeout.TimedOut ? $"there is no answer within {limit.TotalSeconds:0} s" : e.Message;
            return PullFailure.Of(said, "correct them in Secret cpctl-system/registry-credentials");
        }
    }
}
