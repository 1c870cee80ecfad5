using Cpctl.Api.Node;
using Cpctl.Etcd.Database;
using Cpctl.Recovery.Age;

namespace Cpctl.Recovery.Bundles;

/// <summary>Writes a bundle's file. The snapshot is encrypted into its place as it arrives, and checked by reading it back.</summary>
/// <param name="recipients">Empty for an unencrypted bundle.</param>
internal sealed class BundleWriter(byte[] fileKey, IReadOnlyList<AgeRecipient> recipients)
{
    /// <summary>Returns the file key; null for an unencrypted bundle.</summary>
    public Func<IReadOnlyList<AgeStanza>, byte[]?>? Unwrap => recipients.Count == 0 ? null : _ => fileKey;

    /// <param name="gap">The size of the <see cref="BundleHead"/>.</param>
    /// <param name="fetch">Writes the snapshot.</param>
    /// <param name="head">Receives the snapshot as the file has it, and returns the head.</param>
    /// <exception cref="IOException">The file can't be written.</exception>
    /// <exception cref="AgeException">The file does not have what was written.</exception>
    public async Task WriteAsync(WritebackStream file, int gap, Func<Stream, Task> fetch, Func<IByteSource, Task<byte[]>> head)
    {
        await using var age = Encrypting(file);
        var output = (Stream?)age ?? file;
        if (age is null)
            file.Position = gap;
        else
            age.LeaveGap(gap);

        await fetch(output);
        var length = output.Position - gap;

        // Two empty blocks end an archive.
        await output.WriteAsync(new byte[BundleHead.Padding(length) + (2 * BundleHead.TarBlock)]);
        age?.Complete();
        await file.FlushAsync();

        using var stored = new FileBytes(file.Name);
        using var payload = Unwrap is null ? null : AgePayload.Open(stored, Unwrap);
        var content = await head(new SourcePart((IByteSource?)payload ?? stored, gap, length));
        if (age is null)
        {
            file.Position = 0;
            await file.WriteAsync(content);
        }
        else
        {
            age.FillGap(content);
        }
    }

    /// <summary>Writes a compressed bundle from the archive of an unencrypted one.</summary>
    /// <exception cref="IOException">The archive can't be read, or the output not be written.</exception>
    public async Task CompressAsync(string archive, Stream output, CancellationToken cancellationToken)
    {
        await using var age = Encrypting(output);
        await using var zstd = new SeekableZstdWriter(age ?? output);
        await using (var input = File.OpenRead(archive))
            await input.CopyToAsync(zstd, cancellationToken);
        zstd.Complete();
        age?.Complete();
    }

    private AgeWriter? Encrypting(Stream output) => recipients.Count == 0 ? null : new AgeWriter(output, fileKey, recipients);
}
