using Cpctl.Etcd.Client;

namespace Cpctl.Etcd.Tests.Client;

[Trait("Category", "Unit")]
public sealed class EtcdIdFormatterTests
{
    [Theory]
    [InlineData("00a029828f8239ff")]
    [InlineData("a029828f8239ff")]
    public void TryParse_WithAndWithoutLeadingZeros_Same(string text)
    {
        Assert.True(EtcdIdFormatter.TryParse(text, out var id));
        Assert.Equal("00a029828f8239ff", EtcdIdFormatter.ToText(id));
    }

    [Theory]
    [InlineData(null)]
    [InlineData("")]
    [InlineData("cp1")]
    public void TryParse_NoId_False(string? text) => Assert.False(EtcdIdFormatter.TryParse(text, out _));
}
