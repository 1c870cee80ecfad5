using System.Text;
using System.Text.Json.Nodes;
using Cpctl.KubeClient.Http;

namespace Cpctl.KubeClient.Tests.Http;

[Trait("Category", "Unit")]
public sealed class GoCompatibleJsonWriterTests
{
    [Theory]
    [InlineData("echo 'a+b' \"c\"", "echo 'a+b' \\\"c\\\"")]
    [InlineData("a && b <c >d", @"a \u0026\u0026 b \u003cc \u003ed")]
    [InlineData("\u001b\n\u2028", @"\u001b\n\u2028")]
    [InlineData("\u00e4\U0001F600", "\u00e4\U0001F600")]
    [InlineData(@"\u0027", @"\\u0027")]
    public void ToUtf8_Text_HasGosEscapes(string text, string expected) =>
        Assert.Equal(
            "{\"a\":\"" + expected + "\"}",
            Encoding.UTF8.GetString(GoCompatibleJsonWriter.ToUtf8(new JsonObject { ["a"] = text }))
        );
}
