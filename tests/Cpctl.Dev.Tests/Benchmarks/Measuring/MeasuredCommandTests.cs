using Cpctl.Dev.Benchmarks.Measuring;

namespace Cpctl.Dev.Tests.Benchmarks.Measuring;

[Trait("Category", "Unit")]
public sealed class MeasuredCommandTests
{
    [Fact]
    public void Parse_WhatANodePrints_IsTheLastLine()
    {
        Assert.Equal(new MeasuredCommand(1.25, 2), MeasuredCommand.Parse("anything\nmeasured 1.2500 2048\n"));
        Assert.Throws<InvalidOperationException>(() => MeasuredCommand.Parse("nothing"));
    }
}
