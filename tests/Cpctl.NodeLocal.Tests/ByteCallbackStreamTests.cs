namespace Cpctl.NodeLocal.Tests;

[Trait("Category", "Unit")]
public sealed class ByteCallbackStreamTests
{
    [Fact]
    public void Limited_MoreThanTheLimit_IsRefusedBeforeItIsKept()
    {
        using var kept = new MemoryStream();
        using var sut = ByteCallbackStream.Limited(kept, 10, () => new InvalidDataException("too large"));
        sut.Write([1, 2, 3, 4, 5, 6, 7, 8, 9, 10], 0, 10);

        Assert.Throws<InvalidDataException>(() => sut.Write([11], 0, 1));
        Assert.Equal(10, kept.Length);
    }
}
