using Cpctl.Api.Contract.Checks;
using Cpctl.NodeLocal.Host;

namespace Cpctl.Bootstrap.Preflight.Checks;

/// <summary>
/// Warns of images that are not on the node yet. They are pulled when their pods start, which takes time and needs a registry.
/// </summary>
internal static class ImagesCheck
{
    public static PreflightCheck Definition { get; } =
        new("images", Severity.Warning, "the images that the node needs are there; the others are pulled", RunAsync);

    private static async Task<IReadOnlyList<Finding>> RunAsync(PreflightInput subject, PreflightMachine machine, CancellationToken token)
    {
        // Skip this check if the container runtime's socket is missing, because ContainerRuntimeCheck already reports that.
        if (!Path.Exists(subject.Paths.RuntimeSocket))
            return [];

        // Check the runtime's sandbox (pause) image too, because no pod starts without it.
        var sandbox = await ContainerdConfigDump.SandboxImageAsync(machine.Host, machine.Cri, subject.Paths, token)
            ?? subject.Spec?.Images.Pause;
        var missing = new List<string>();
        foreach (var image in subject.Images.Append(sandbox).OfType<string>().Distinct(StringComparer.Ordinal))
        {
            if (await machine.Cri.TryGetImageAsync(image, token) is null)
                missing.Add(image);
        }

        return missing.Count == 0
            ? []
            :
            [
                Finding.Warning(
                    $"these images are not on this node and will be pulled: {string.Join(", ", missing)}",
                    "If no registry is reachable, load them first: cpctl images load FILE."
                ),
            ];
    }
}
