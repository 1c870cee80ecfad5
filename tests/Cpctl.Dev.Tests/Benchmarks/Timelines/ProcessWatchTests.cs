using Cpctl.Dev.Benchmarks.Timelines;

namespace Cpctl.Dev.Tests.Benchmarks.Timelines;

[Trait("Category", "Unit")]
public sealed class ProcessWatchTests
{
    [Fact]
    public void Parse_WhatANodePrints_CountsEndedProcessesAndLeavesTheRestToOthers()
    {
        const string output = """
            watching
            total 12.00
            process kube-apiserver 106.00 110.25 3.00
            process kube-apiserver 102.00 107.00 4.00
            process containerd 90.00 110.25 1.00
            process containerd-shim 101.00 110.25 0.50
            process cpctl 99.50 110.00 0.25 bootstrap
            process kubelet 101.00 101.10 0.25
            process systemd 80.00 110.25 1.00
            """;

        var timeline = ProcessWatch.Parse("cp1", output, DateTimeOffset.FromUnixTimeSeconds(100), seconds: 10);

        Assert.Equal(
            [new("cp1", "cpctl bootstrap", 0, 10, 0.25), new("cp1", "API server", 2, 7, 4), new Bar("cp1", "API server", 6, 10, 3)],
            timeline.Bars
        );
        Assert.Equal(
            new Dictionary<string, double>
            {
                ["API server"] = 7,
                ["containerd"] = 1.5,
                ["cpctl"] = 0.25,
                ["kubelet"] = 0.25,
                ["other programs"] = 3,
            },
            timeline.CpuSeconds
        );
    }
}
