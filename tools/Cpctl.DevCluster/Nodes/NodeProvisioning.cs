using Cpctl.DevCluster.Images;

namespace Cpctl.DevCluster.Nodes;

/// <summary>Installs cpctl's package and container images on development nodes.</summary>
internal static class NodeProvisioning
{
    /// <summary>
    /// Installs the package and imports its image into containerd, replacing what was there. A running cluster keeps the old image.
    /// </summary>
    /// <param name="package">The .deb.</param>
    /// <param name="image">The image to import; null for a node that pulls it.</param>
    public static async Task InstallAsync(Node node, string package, ImageArchive? image, CancellationToken cancellationToken)
    {
        await node.CopyInAsync(package, "/root/cpctl.deb", cancellationToken);
        await node.ShellAsync("dpkg --force-unsafe-io --install /root/cpctl.deb && rm /root/cpctl.deb", cancellationToken);
        if (image is not null)
            await ImportAsync(node, image, cancellationToken);
    }

    /// <summary>Tags our pause image with the name that containerd's configuration expects for its sandbox image.</summary>
    public static Task NameSandboxImageAsync(Node node, CancellationToken cancellationToken) =>
        node.ShellAsync(
            $"""
            sandbox=$(containerd config dump 2>/dev/null | sed -nE 's/^ *sandbox(_image)? = .(.+).$/\2/p')
            [ "$sandbox" = {ImageNames.Pause} ] || ctr -n k8s.io images tag {ImageNames.Pause} "$sandbox"
            """,
            cancellationToken
        );

    /// <summary>Imports an image into the node's containerd.</summary>
    public static async Task ImportAsync(Node node, ImageArchive image, CancellationToken cancellationToken)
    {
        var target = "/var/lib/containerd/" + Path.GetFileName(image.Path);
        await node.CopyInAsync(image.Path, target, cancellationToken);
        await node.ShellAsync($"ctr -n k8s.io images import {target} >/dev/null && rm {target}", cancellationToken);
    }
}
