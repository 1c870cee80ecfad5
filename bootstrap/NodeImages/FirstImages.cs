using Cpctl.Api.Contract;
using Cpctl.Api.Node;
using Cpctl.Api.Node.Cri;
using Cpctl.Api.Node.Registries;
using Cpctl.Bootstrap.Host;
using Cpctl.Bootstrap.Sequence;

namespace Cpctl.Bootstrap.NodeImages;

/// <summary>
/// The images that a node needs as soon as its kubelet starts. containerd pulls the one that sandboxes are made of by itself, without the
/// kubelet's credentials: from a registry that wants some, only this gets it. For the others this tells early why one can't be had.
/// </summary>
internal sealed class FirstImages(IHost host, ICri cri, NodePaths paths)
{
    /// <param name="pause">The sandbox image by the configuration, for runtimes that do not name theirs; null when it names none.</param>
    /// <param name="images">Images of the first pods.</param>
    /// <param name="progress">Told what is pulled, and what can't be.</param>
    /// <param name="cancellationToken">Ends the pull.</param>
    /// <returns>Why images could not be pulled, by their names.</returns>
    /// <exception cref="CpctlException">Failed (1): there can be no pods, as the sandbox image can't be pulled.</exception>
    public async Task<IReadOnlyDictionary<string, string>> PullAsync(
        string? pause,
        IEnumerable<string> images,
        IPhaseProgress progress,
        CancellationToken cancellationToken
    )
    {
        var puller = new ImagePuller(cri, paths.RegistryCredentialsFile);
        var sandbox = await ContainerdDump.SandboxImageAsync(host, cri, paths, cancellationToken) ?? pause;
        var failures = new Dictionary<string, string>(StringComparer.Ordinal);
        string[] first = sandbox is null ? [] : [sandbox];
        foreach (var image in first.Concat(images).Distinct(StringComparer.Ordinal))
        {
            if (await cri.TryGetImageAsync(image, cancellationToken) is not null)
                continue;
            progress.Say($"pulling {image}");
            try
            {
                await puller.PullAsync(image, cancellationToken);
            }
            catch (ImagePullException e) when (image == sandbox)
            {
                throw new CpctlException(
                    ExitCode.Failed,
                    $"{image} can't be pulled, and containerd makes every pod's sandbox of it",
                    e.Message,
                    "Provide it, or name an image that the machine has as the sandbox image in containerd's configuration. "
                        + $"Then run the same command again. Credentials for registries belong in {paths.RegistryCredentialsFile}.",
                    e
                );
            }
            catch (ImagePullException e)
            {
                // The kubelet may know a credential provider, and tries again.
                progress.Warn($"{image} can't be pulled yet: {e.Message}");
                failures[image] = e.Message;
            }
        }

        return failures;
    }
}
