using Cpctl.Api.Contract.Text;

namespace Cpctl.Api.Tests.Contract.Text;

[Trait("Category", "Unit")]
public sealed class NameListTests
{
    [Theory]
    [InlineData(0, "")]
    [InlineData(10, "1, 2, 3, 4, 5, 6, 7, 8, 9, 10")]
    [InlineData(1000, "1, 2, 3, 4, 5, 6, 7, 8, 9, 10 and 990 more")]
    public void Of_AnyNumber_NamesTenAtMost(int count, string expected) =>
        Assert.Equal(expected, NameList.Of(Enumerable.Range(1, count).Select(number => $"{number}")));
}
