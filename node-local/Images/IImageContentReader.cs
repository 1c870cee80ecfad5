namespace Cpctl.NodeLocal.Images;

/// <summary>Reads the manifests and layers of the container images on this node.</summary>
public interface IImageContentReader
{
    /// <summary>The digest of the manifest, or of the index of manifests, that an image's name stands for.</summary>
    /// <param name="name">The image's name as the container runtime stores it, or its id.</param>
    /// <exception cref="ImageContentException">The runtime does not have the image, or does not expose image content.</exception>
    Task<string> TargetAsync(string name, CancellationToken cancellationToken);

    /// <summary>Writes the blob with this digest to a stream. The caller must verify it.</summary>
    /// <exception cref="ImageContentException">The runtime does not have the blob, or does not expose image content.</exception>
    Task ReadAsync(string digest, Stream target, CancellationToken cancellationToken);
}
