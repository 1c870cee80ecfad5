namespace Cpctl.StaticPods.Updates.Releases.Oci;

/// <summary>Gives images: a registry or an archive. A name is the last part of a repository, such as kube-apiserver.</summary>
internal interface IImageSource
{
    /// <summary>For messages.</summary>
    string Describe(string name);

    /// <param name="reference">A tag, or a digest, which is verified.</param>
    /// <returns>Null when there is none.</returns>
    Task<OciManifest?> ManifestAsync(string name, string reference, CancellationToken cancellationToken);

    /// <summary>Replaces the content of <paramref name="target"/>, verifies it and rewinds it.</summary>
    Task ReadBlobAsync(string name, OciPart blob, Stream target, CancellationToken cancellationToken);
}

/// <summary>Takes images: each part before the manifest that names it.</summary>
internal interface IImageTarget
{
    Task<bool> HasBlobAsync(string name, OciPart blob, CancellationToken cancellationToken);

    /// <param name="content">Can seek.</param>
    Task WriteBlobAsync(string name, OciPart blob, Stream content, CancellationToken cancellationToken);

    /// <param name="tag">Null for a manifest that is part of a list.</param>
    Task WriteManifestAsync(string name, OciManifest manifest, string? tag, CancellationToken cancellationToken);
}
