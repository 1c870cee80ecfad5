using System.Text;
using System.Text.Json;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Api.Tests.Contract.Resources;

[Trait("Category", "Unit")]
public sealed class StrictJsonTests
{
    [Theory]
    [InlineData("")]
    [InlineData("{")]
    [InlineData("""{"a":1,"a":2}""")]
    [InlineData("""{"b":{"a":1,"a":2}}""")]
    [InlineData("""{"a":"\ud800"}""")]
    [InlineData("""{"\udc00":1}""")]
    public void Parse_WhatNodesWouldStumbleOver_IsRefused(string json) => Assert.ThrowsAny<JsonException>(() => StrictJson.Parse(json));

    [Fact]
    public void Parse_NoUtf8_IsRefused() => Assert.ThrowsAny<JsonException>(() => StrictJson.Parse([.. "{\"a\":\""u8, 0xFF, .. "\"}"u8]));

    [Fact]
    public void Parse_EscapesOfWholeCharacters_AreTaken() =>
        Assert.Equal("\U0001F600", (string?)StrictJson.Parse(Encoding.UTF8.GetBytes("""{"a":"\ud83d\ude00"}"""))!["a"]);
}
