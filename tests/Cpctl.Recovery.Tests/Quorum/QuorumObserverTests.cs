using System.Net;
using System.Net.Sockets;
using Cpctl.Api.Contract;
using Cpctl.Bootstrap.Members;
using Cpctl.Etcd.Client;
using Cpctl.NodeLocal.Tests;
using Cpctl.Recovery.Quorum;

namespace Cpctl.Recovery.Tests.Quorum;

/// <summary>The other members are ports of this machine that take connections and say nothing that etcd would.</summary>
[Trait("Category", "Unit")]
public sealed class QuorumObserverTests : IDisposable
{
    private readonly RecoveryNode _node = new();
    private readonly TcpListener _other = new(IPAddress.Parse("127.0.0.2"), 0);
    private readonly EtcdClientPool _pool;

    public QuorumObserverTests()
    {
        _other.Start();
        _pool = new EtcdClientPool(EtcdCredentialFiles.Agent(_node.Paths));
    }

    private string Url => $"https://127.0.0.2:{((IPEndPoint)_other.LocalEndpoint).Port}";

    private QuorumObserver Reader => new(_node.Paths, _node.Identity, _pool, TimeProvider.System);

    public void Dispose()
    {
        _pool.Dispose();
        _other.Dispose();
        _node.Dispose();
    }

    /// <summary>This node's client certificate is missing: whoever is there can't be asked.</summary>
    [Fact]
    public async Task Read_WhoTheAgentSawLastTakesConnections_CountsAsThere()
    {
        TemporaryNode.Write(_node.Paths.AgentStateFile, $$"""{"EtcdEndpoints":["{{Url}}"]}""");

        var situation = await Reader.ReadAsync(Cancellation);

        Assert.Equal([new Uri(Url).Authority], situation.UnknownHosts);
        Assert.Equal(ExitCode.Refused, QuorumRecoveryRule.Objection(situation, new QuorumRecoveryConfirmation(true, []))?.Code);
    }

    [Fact]
    public async Task Read_NothingAnswers_KnowsTheMembersOfItsDatabase()
    {
        var situation = await Reader.ReadAsync(Cancellation);

        Assert.Equal(["cp1"], situation.Voters.Select(voter => voter.Name));
        Assert.Empty(situation.UnknownHosts);
        Assert.Null(situation.Serving);
    }

    [Fact]
    public async Task Check_OneThatWasSaidToBeOffTakesConnections_Refuses()
    {
        var record = _node.Record with { Others = [new OtherEtcdVoter("cp2", [], [Url])] };

        Assert.Equal(ExitCode.Refused, (await Assert.ThrowsAsync<CpctlException>(() => Reader.CheckAsync(record, Cancellation))).Code);
        _other.Stop();
        await Reader.CheckAsync(record, Cancellation);
    }
}
