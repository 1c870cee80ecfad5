using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Registries;
using Cpctl.StaticPods.NodeObjects;

namespace Cpctl.Agent.Registries;

/// <summary>
/// Tests new registry settings: an image that could be pulled before the change must still be pullable. It pulls images that the node
/// already has, by digest, so that the test changes no local tag.
/// </summary>
internal sealed class RegistryPullTest(ICri cri, ImagePuller puller, TimeProvider time)
{
    /// <summary>
    /// How many of a registry's images are tried to find one for the test pull. Some can't be pulled, because they need a pod's credentials
    /// or were loaded from an archive.
    /// </summary>
    internal const int MostImages = 3;

    /// <summary>
    /// The time limit of a test pull with the old registry settings. The pull with the new settings gets more time, so that a slow registry
    /// is not mistaken for a bad change.
    /// </summary>
    internal static readonly TimeSpan LimitBefore = TimeSpan.FromSeconds(5);

    internal static readonly TimeSpan LimitAfter = TimeSpan.FromSeconds(15);

    /// <summary>Finds an image that can be pulled now for each registry whose entry is new or changed.</summary>
    /// <exception cref="CriException">The runtime does not answer.</exception>
    public async Task<IReadOnlyList<string>> SamplesAsync(
        IReadOnlyList<RegistrySpec> present,
        IReadOnlyList<RegistrySpec> wanted,
        CancellationToken cancellationToken
    )
    {
        var images = (await cri.ListImagesAsync(cancellationToken))
            .OrderBy(image => image.SizeBytes)
            .SelectMany(image => image.Digests)
            .ToLookup(HostOf, StringComparer.Ordinal);
        var candidates = wanted
            .ExceptBy(present.Select(Text), Text, StringComparer.Ordinal)
            .SelectMany(registry => images[registry.Host].Take(MostImages))
            .ToArray();
        var failures = await Task.WhenAll(candidates.Select(image => PullAsync(image, LimitBefore, cancellationToken)));
        return [.. candidates.Where((_, i) => failures[i] is null).DistinctBy(HostOf, StringComparer.Ordinal)];

        static string? Text(RegistrySpec registry) => NodeImageRegistries.Write([registry]);
        static string HostOf(string image) => image.Split('/')[0];
    }

    /// <summary>Why one of the images can't be pulled; null if all can.</summary>
    /// <exception cref="CriException">The runtime does not answer.</exception>
    public async Task<string?> FailureAsync(IReadOnlyList<string> samples, CancellationToken cancellationToken) =>
        (await Task.WhenAll(samples.Select(image => PullAsync(image, LimitAfter, cancellationToken)))).OfType<string>().FirstOrDefault();

    private async Task<string?> PullAsync(string image, TimeSpan limit, CancellationToken cancellationToken)
    {
        using var timeout = new TimeoutToken(limit, time, cancellationToken);
        try
        {
            await puller.PullAsync(image, timeout.Token);
            return null;
        }
        catch (Exception e) when (e is ImagePullException || timeout.TimedOut)
        {
            var why = e is ImagePullException ? e.Message : $"there is no answer within {limit.TotalSeconds:0} s. Check the mirrors.";
            return $"with the new registries, image {image} can't be pulled any more: {why}";
        }
    }
}
