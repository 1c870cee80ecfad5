using Cpctl.DevCluster.Engine;
using Cpctl.DevCluster.Nodes;
using Cpctl.DevCluster.Processes;
using DotNet.Testcontainers.Builders;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cpctl.DevCluster.Images;

/// <summary>The images that containers of the engine itself run: nodes, the load balancer and the registry.</summary>
internal sealed class EngineImages(Progress progress, CancellationToken cancellationToken)
{
    /// <summary>Serializes builds, because clusters that start at the same time need the same base images.</summary>
    private static readonly SemaphoreSlim Building = new(1, 1);

    public Task<string> NodeAsync(NodeSystem system) => FindAsync("node", system);

    public Task<string> LoadBalancerAsync() => FindAsync("lb", system: null);

    public Task<string> RegistryAsync() => FindAsync("registry", system: null);

    /// <summary>A node's image with sshd and sudo.</summary>
    public Task<string> HostAsync(string nodeImage) => FindAsync("host", system: null, nodeImage);

    /// <summary>Builds tools/images/NAME unless the engine has an image of the same content and system.</summary>
    /// <param name="system">The node's operating system; null for other images.</param>
    /// <param name="nodeImage">The image on which this one builds; null for one of Debian.</param>
    /// <returns>The image's name.</returns>
    private async Task<string> FindAsync(string name, NodeSystem? system, string? nodeImage = null)
    {
        var folder = DevPaths.Tool($"images/{name}");
        var sources = await Fingerprint.OfSourcesAsync(folder, Directory.EnumerateFiles(folder), cancellationToken);
        var image = $"{ImageNames.Repository}/dev-{name}:{Fingerprint.OfText(sources + system?.Name + nodeImage)}";
        var suite = (system ?? NodeSystem.Default).Suite;
        await Building.WaitAsync(cancellationToken);
        try
        {
            var known = await ContainerEngine.OrNullAsync(() => ContainerEngine.Client.Images.InspectImageAsync(image, cancellationToken));
            if (known is not null)
                return image;
            await progress.StepAsync($"checking the base image of Debian {suite}", () =>
                Scripts.RunAsync("images/base-image.sh", [suite], progress, cancellationToken)
            );
            await progress.StepAsync($"building the {name} image", () => BuildAsync(image, folder, system, nodeImage));
            return image;
        }
        finally
        {
            Building.Release();
        }
    }

    private async Task BuildAsync(string image, string folder, NodeSystem? system, string? nodeImage)
    {
        using var context = new ScratchFolder("cpctl-image-");
        foreach (var file in Directory.EnumerateFiles(folder))
            File.Copy(file, context.PathOf(Path.GetFileName(file)));
        if (system?.ContainerdSuite is { } suite)
        {
            await Scripts.RunAsync(
                "binaries/fetch-packages.sh",
                [suite, context.FullName, "containerd", "runc"],
                progress,
                cancellationToken
            );
        }
        var builder = new ImageFromDockerfileBuilder()
            .WithName(image)
            .WithDockerfileDirectory(context.FullName)
            .WithCleanUp(false)
            .WithLogger(NullLogger.Instance)
            // Use the host's network, so that the build reaches Debian's packages as the host does.
            .WithCreateParameterModifier(parameters => parameters.NetworkMode = "host");
        foreach (var (name, value) in system?.BuildArguments ?? new Dictionary<string, string>())
            builder = builder.WithBuildArgument(name, value);
        if (nodeImage is not null)
            builder = builder.WithBuildArgument("NODE_IMAGE", nodeImage);
        await builder.Build().CreateAsync(cancellationToken);
    }
}
