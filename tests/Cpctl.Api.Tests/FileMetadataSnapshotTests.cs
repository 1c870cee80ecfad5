using Cpctl.Api.Contract;
using Cpctl.Api.Tests.Testing;

namespace Cpctl.Api.Tests;

[Trait("Category", "Unit")]
public sealed class FileMetadataSnapshotTests : IDisposable
{
    private readonly TempDirectory _folder = new();

    public FileMetadataSnapshotTests()
    {
        _folder.Write("file", "one");
        File.CreateSymbolicLink(_folder.At("link"), _folder.At("file"));
    }

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("file")]
    [InlineData("link")]
    public void Changed_WrittenWithAnotherModeOrRemoved_IsTrue(string name)
    {
        Action[] changes =
        [
            () => _folder.Write("file", "three"),
            () => File.SetLastWriteTimeUtc(_folder.At("file"), DateTime.UnixEpoch),
            () => File.SetUnixFileMode(_folder.At("file"), UnixFileMode.UserRead),
            () => File.Delete(_folder.At("file")),
            () => _folder.Write("file", "back"),
        ];
        foreach (var change in changes)
        {
            var stamps = new FileMetadataSnapshot([_folder.At(name)]);
            Assert.False(stamps.Changed);
            change();
            Assert.True(stamps.Changed);
        }
    }
}
