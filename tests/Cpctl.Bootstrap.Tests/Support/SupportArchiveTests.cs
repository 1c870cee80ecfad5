using System.Formats.Tar;
using System.IO.Compression;
using Cpctl.Bootstrap.Support;
using Cpctl.Cluster.Redacting;

namespace Cpctl.Bootstrap.Tests.Support;

/// <summary>Files that another node sends for the support archive cannot leave that node's folder.</summary>
[Trait("Category", "Unit")]
public sealed class SupportArchiveTests
{
    [Fact]
    public async Task Merge_FileBeyondItsNode_IsRefused()
    {
        using var foreign = new MemoryStream();
        await using (var made = new SupportArchive(foreign, new TextRedactor([]), DateTimeOffset.UnixEpoch))
            await made.TryAddAsync("nodes/cp1/x", () => Task.FromResult("x"), Cancellation);
        foreign.Position = 0;
        using var output = new MemoryStream();
        await using var sut = new SupportArchive(output, new TextRedactor([]), DateTimeOffset.UnixEpoch);

        await Assert.ThrowsAsync<InvalidDataException>(() => sut.MergeAsync(foreign, "nodes/cp2", 1 << 20, Cancellation));
    }

    [Theory]
    [InlineData(2_000_000, 1)]
    [InlineData(1_000_000, 100)]
    [InlineData(1, 10_001)]
    public async Task Merge_PartLargerThanAnyNodes_IsRefusedHoweverSmallItIsCompressed(int bytes, int files)
    {
        using var foreign = new MemoryStream();
        await using (var compressed = new GZipStream(foreign, CompressionLevel.Fastest, leaveOpen: true))
        await using (var tar = new TarWriter(compressed))
        {
            for (var file = 0; file < files; file++)
            {
                using var content = new MemoryStream(new byte[bytes]);
                await tar.WriteEntryAsync(
                    new PaxTarEntry(TarEntryType.RegularFile, $"nodes/cp2/{file}") { DataStream = content },
                    Cancellation
                );
            }
        }

        foreign.Position = 0;
        await using var sut = new SupportArchive(Stream.Null, new TextRedactor([]), DateTimeOffset.UnixEpoch);

        await Assert.ThrowsAsync<InvalidDataException>(() => sut.MergeAsync(foreign, "nodes/cp2", 1 << 20, Cancellation));
    }
}
