using Cpctl.Api.Contract.Text;

namespace Cpctl.Api.Tests.Contract.Text;

[Trait("Category", "Unit")]
public sealed class MegabytesTests
{
    [Theory]
    [InlineData(null, null)]
    [InlineData(0L, "0.0")]
    [InlineData(1_234_567_890L, "1234.6")]
    public void Of_Size_HasOneDecimalPlace(long? bytes, string? expected) => Assert.Equal(expected, Megabytes.Of(bytes));
}
