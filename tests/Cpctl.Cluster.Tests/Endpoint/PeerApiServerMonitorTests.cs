using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Endpoint;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Cluster.Tests.Endpoint;

[Trait("Category", "Unit")]
public sealed class PeerApiServerMonitorTests
{
    [Fact]
    public async Task Check_OtherVoters_AreProbedAndOnlyPresentFailuresAreListed()
    {
        EtcdMemberStatus[] members =
        [
            new() { Name = "cp1", ClientURLs = ["https://10.0.0.1:2379"] },
            new() { Name = "cp2", ClientURLs = ["https://10.0.0.2:2379"] },
            new() { Name = "cp3", ClientURLs = ["https://[fd00::3]:2379"] },
            new()
            {
                Name = "cp4",
                ClientURLs = ["https://10.0.0.4:2379"],
                IsLearner = true,
            },
            new() { Name = "bootstrap", ClientURLs = ["https://10.0.0.1:12379", "not a URL"] },
        ];
        var cluster = new ControlPlane { Status = new() { Etcd = new() { Members = members } } };
        var (probed, closed) = (new List<string>(), PeerApiServerMonitor.EndpointOf("fd00::3"));
        var peers = new PeerApiServerMonitor("cp1", () => cluster, ProbeAsync, new FakeTimeProvider());

        await peers.CheckAsync(TestContext.Current.CancellationToken);
        Assert.Equal(["10.0.0.2:6443", "[fd00::3]:6443"], probed);
        Assert.Equal([new ApiReachabilityStatus { Endpoint = "[fd00::3]:6443", Problem = "refused" }], peers.Unreachable);

        closed = "";
        await peers.CheckAsync(TestContext.Current.CancellationToken);
        Assert.Empty(peers.Unreachable);

        Task<ApiReachabilityStatus> ProbeAsync(string endpoint, CancellationToken cancellationToken)
        {
            probed.Add(endpoint);
            return Task.FromResult(
                new ApiReachabilityStatus
                {
                    Endpoint = endpoint,
                    Problem = endpoint == closed ? "refused" : null,
                    Fingerprint = "ab",
                }
            );
        }
    }
}
