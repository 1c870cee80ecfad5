using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using Cpctl.Api.Contract;
using Cpctl.KubeClient.Access;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Jobs;
using Cpctl.NodeLocal.Tests;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Drills;
using Cpctl.Workstation.Runner;

namespace Cpctl.Workstation.Tests.Runner;

/// <summary>The tunnel through the real relay and job of an <see cref="InProcessNode"/>, to a listener of the test.</summary>
[Trait("Category", "Unit")]
public sealed class BackupTunnelTests : IAsyncDisposable
{
    private readonly InProcessNode _node = new();
    private readonly FirstLine _output = new();

    public async ValueTask DisposeAsync()
    {
        await _node.DisposeAsync();
        await _output.DisposeAsync();
    }

    [Fact]
    public async Task Run_TheBackupIsOpen_ItsKubeconfigLeadsThroughThisMachineUntilTheInterruption()
    {
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start();
        var authority = SignerSet.Create(new PkiSettings { Endpoint = "lb:6443" }, TimeProvider.System).Cluster.Bundle;
        var onNode = ReadOnlyApiUser.KubeconfigOf(new Uri($"https://{server.LocalEndpoint}"), authority, "c0ffee");
        Announce(BackupTunnel.Announcement(TemporaryNode.Write(_node.Paths.At("kubeconfig"), onNode)));
        using var interruption = CancellationTokenSource.CreateLinkedTokenSource(Cancellation);

        var run = RunAsync(interruption.Token);

        var kubeconfig = (await _output.Line.WaitAsync(Cancellation))["export KUBECONFIG=".Length..];
        var url = ClusterConnectionConfig.FromKubeconfig(kubeconfig).Endpoints[0];
        Assert.Equal(
            ReadOnlyApiUser.KubeconfigOf(new Uri($"https://127.0.0.1:{url.Port}"), authority, "c0ffee"),
            await File.ReadAllTextAsync(kubeconfig, Cancellation)
        );
        Assert.NotEqual(((IPEndPoint)server.LocalEndpoint).Port, url.Port);
        Assert.Equal(FileModes.Secret, File.GetUnixFileMode(kubeconfig));
        using var first = await ConnectAsync();
        using var firstOnNode = await server.AcceptTcpClientAsync(Cancellation);
        using var second = await ConnectAsync();
        using var secondOnNode = await server.AcceptTcpClientAsync(Cancellation);
        await ArrivesAsync(second, secondOnNode);
        await ArrivesAsync(firstOnNode, first);
        first.Close();
        Assert.Equal(0, await firstOnNode.GetStream().ReadAsync(new byte[1], Cancellation));

        await interruption.CancelAsync();

        Assert.Equal(0, await run);
        Assert.False(Path.Exists(Path.GetDirectoryName(kubeconfig)));
        Assert.Equal(0, await second.GetStream().ReadAsync(new byte[1], Cancellation));

        async Task<TcpClient> ConnectAsync()
        {
            var client = new TcpClient();
            await client.ConnectAsync(IPAddress.Loopback, url.Port, Cancellation);
            return client;
        }
    }

    [Theory]
    [InlineData("export KUBECONFIG=/tmp/other")]
    [InlineData("65536 c0ffee Q0E=")]
    [InlineData("1 c0ffee\" Q0E=")]
    [InlineData("1 c0ffee {exec}")]
    public async Task Run_TheNodesAnswerIsInvalid_ClosesTheBackupAndGivesNoKubeconfig(string announcement)
    {
        Announce(announcement);

        var error = await Assert.ThrowsAsync<CpctlException>(() => RunAsync(Cancellation));

        await _node.JobsEndAsync();
        Assert.Equal(("the node's answer is invalid", false), (error.Why, _output.Line.IsCompleted));
    }

    private static async Task ArrivesAsync(TcpClient from, TcpClient to)
    {
        var (sent, received) = (RandomNumberGenerator.GetBytes(300_000), new byte[300_000]);
        await Task.WhenAll(
            from.GetStream().WriteAsync(sent, Cancellation).AsTask(),
            to.GetStream().ReadExactlyAsync(received, Cancellation).AsTask()
        );
        Assert.Equal(sent, received);
    }

    private void Announce(string line) =>
        _node.Command = async (_, streams, interruption) =>
        {
            await streams.Out.WriteLineAsync(line, CancellationToken.None);
            await Task.Delay(Timeout.Infinite, interruption).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return 0;
        };

    private Task<int> RunAsync(CancellationToken interruption)
    {
        var streams = new CommandStdStreams(TextReader.Null, _output, TextWriter.Null, false, () => Stream.Null, () => Stream.Null);
        INodeTransport[] transports = [new InProcessNode.Transport(_node)];
        return new BackupTunnel(new RemoteCommand(["backup", "open"]), transports, streams, TimeProvider.System).RunAsync(interruption);
    }

    private sealed class FirstLine : StringWriter
    {
        private readonly TaskCompletionSource<string> _line = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task<string> Line => _line.Task;

        public override Task WriteLineAsync(ReadOnlyMemory<char> buffer, CancellationToken cancellationToken = default)
        {
            _line.TrySetResult(buffer.ToString());
            return Task.CompletedTask;
        }
    }
}
