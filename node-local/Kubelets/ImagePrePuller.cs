using Cpctl.Api.Contract;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Host;
using Cpctl.NodeLocal.Phases;
using Cpctl.NodeLocal.Registries;

namespace Cpctl.NodeLocal.Kubelets;

/// <summary>
/// Pulls the images that a node needs before its kubelet starts, which reveals pull errors early. This is also the only way to get the
/// sandbox (pause) image from a private registry, because containerd pulls that image without the kubelet's credentials.
/// </summary>
public sealed class ImagePrePuller(IHost host, ICri cri, NodePaths paths)
{
    /// <param name="pause">The configured sandbox image, used if the runtime reports none; null if none is configured.</param>
    /// <param name="images">Images of the first pods.</param>
    /// <returns>Pull errors by image name.</returns>
    /// <exception cref="CpctlException">Failed (exit code 1): there can be no pods, as the sandbox image can't be pulled.</exception>
    public async Task<IReadOnlyDictionary<string, string>> PullAsync(
        string? pause,
        IEnumerable<string> images,
        IPhaseProgress progress,
        CancellationToken cancellationToken
    )
    {
        var puller = new ImagePuller(cri, paths.RegistryCredentialsFile);
        var sandbox = await ContainerdConfigDump.SandboxImageAsync(host, cri, paths, cancellationToken) ?? pause;
        var failures = new Dictionary<string, string>(StringComparer.Ordinal);
        string[] first = sandbox is null ? [] : [sandbox];
        foreach (var image in first.Concat(images).Distinct(StringComparer.Ordinal))
        {
            if (await cri.TryGetImageAsync(image, cancellationToken) is not null)
                continue;
            progress.Report($"pulling {image}");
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
                // Only warn about a failed pull, because the kubelet retries it and may have a credential provider.
                progress.Warn($"{image} can't be pulled yet: {e.Message}");
                failures[image] = e.Message;
            }
        }

        return failures;
    }
}
