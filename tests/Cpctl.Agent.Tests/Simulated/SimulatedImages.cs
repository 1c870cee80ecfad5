using System.Formats.Tar;
using System.Security.Cryptography;
using System.Text;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal.Images;

namespace Cpctl.Agent.Tests.Simulated;

/// <summary>Fake single-layer images, whose kubelet file contains just its answer to --version.</summary>
internal sealed class SimulatedImages : IImageContentReader
{
    private readonly Dictionary<string, byte[]> _blobs = new(StringComparer.Ordinal);

    /// <summary>What the kubelet of an image answers; by default what the tag says.</summary>
    public Func<string, string> Answer { get; set; } = image => $"Kubernetes v{ImageTag.Version(image)}";

    /// <summary>The path of the kubelet in the images.</summary>
    public string Place { get; set; } = "usr/local/bin/kubelet";

    public Task<string> TargetAsync(string name, CancellationToken cancellationToken)
    {
        using var layer = new MemoryStream();
        using (var tar = new TarWriter(layer, TarEntryFormat.Ustar, leaveOpen: true))
        {
            var entry = new UstarTarEntry(TarEntryType.RegularFile, Place)
            {
                DataStream = new MemoryStream(Encoding.UTF8.GetBytes(Answer(name))),
            };
            tar.WriteEntry(entry);
        }

        return Task.FromResult(Keep(Encoding.UTF8.GetBytes($$"""{"layers":[{"digest":"{{Keep(layer.ToArray())}}"}]}""")));
    }

    public async Task ReadAsync(string digest, Stream target, CancellationToken cancellationToken) =>
        await target.WriteAsync(_blobs[digest], cancellationToken);

    private string Keep(byte[] blob)
    {
        var digest = $"sha256:{Convert.ToHexStringLower(SHA256.HashData(blob))}";
        _blobs[digest] = blob;
        return digest;
    }
}
