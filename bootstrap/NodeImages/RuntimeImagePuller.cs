using Cpctl.Api.Contract;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Registries;

namespace Cpctl.Bootstrap.NodeImages;

/// <summary>Pulls images through the node's container runtime.</summary>
public sealed class RuntimeImagePuller(ImagePuller puller)
{
    /// <param name="images">The images to pull; those already present are skipped.</param>
    /// <param name="report">Receives one progress line per image.</param>
    /// <exception cref="CpctlException">Exit code 1: at least one image can't be pulled. The others have been pulled.</exception>
    public async Task PullAsync(IReadOnlyList<NeededImage> images, Action<string> report, CancellationToken cancellationToken)
    {
        var failures = new List<string>();
        foreach (var image in images)
        {
            if (image.IsPresent is true)
            {
                report($"present {image.Name}");
                continue;
            }

            try
            {
                await puller.PullAsync(image.Name, cancellationToken);
                report($"pulled  {image.Name}");
            }
            catch (Exception e) when (e is ImagePullException or CriException)
            {
                report($"failed  {image.Name}");
                failures.Add($"{image.Name}: {e.Message}");
            }
        }

        if (failures.Count == 0)
            return;
        throw new CpctlException(
            ExitCode.Failed,
            $"{failures.Count} of {images.Count} images can't be pulled",
            string.Join('\n', failures),
            "Run the same command again afterwards. "
                + "Without a way to a registry: `cpctl images save` where there is one, `cpctl images load` here."
        );
    }
}
