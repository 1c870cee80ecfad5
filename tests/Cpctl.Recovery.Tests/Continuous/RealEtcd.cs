using System.Diagnostics;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Tests.Real;
using Cpctl.StaticPods.Rendering;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Mvccpb;

namespace Cpctl.Recovery.Tests.Continuous;

/// <summary>One real etcd on loopback: with TLS for the product, and without for the test's own requests.</summary>
internal sealed class RealEtcd : IAsyncDisposable
{
    private readonly Process _process;
    private readonly GrpcChannel _channel;

    private RealEtcd(EtcdRelease release, string data, Certificates certificates, string peer, string[] flags)
    {
        var plain = $"http://127.0.0.1:{Ports.Free()}";
        var start = new ProcessStartInfo(
            Path.Combine(release.Directory, "etcd"),
            [
                "--name=cp1",
                $"--data-dir={data}",
                $"--listen-client-urls={Url},{plain}",
                $"--advertise-client-urls={Url}",
                $"--listen-peer-urls={peer}",
                $"--initial-advertise-peer-urls={peer}",
                $"--initial-cluster=cp1={peer}",
                $"--cert-file={certificates.Certificate("member")}",
                $"--key-file={certificates.Key("member")}",
                "--heartbeat-interval=20",
                "--election-timeout=100",
                "--unsafe-no-fsync",
                "--log-level=fatal",
                .. flags,
            ]
        );

        // etcd warns of every variable with its prefix that it does not know.
        start.Environment.Remove("ETCD_BIN_DIR");
        _process = Process.Start(start)!;
        _channel = GrpcChannel.ForAddress(
            plain,
            new GrpcChannelOptions
            {
                MaxReceiveMessageSize = null,
                HttpHandler = new SocketsHttpHandler { UseProxy = false },
            }
        );
        (Keys, Leases) = (new KV.KVClient(_channel), new Etcdserverpb.Lease.LeaseClient(_channel));
    }

    public string Url { get; } = $"https://127.0.0.1:{Ports.Free()}";

    public KV.KVClient Keys { get; }

    public Etcdserverpb.Lease.LeaseClient Leases { get; }

    public static async Task<RealEtcd> StartAsync(string suite, string data, Certificates certificates, string peer, params string[] flags)
    {
        var etcd = new RealEtcd(await EtcdRelease.OfSuiteAsync(suite), data, certificates, peer, flags);
        await Eventually.TrueAsync("etcd serves", TimeSpan.FromMinutes(2), async () =>
        {
            Assert.False(etcd._process.HasExited, "etcd ended");
            return await Record.ExceptionAsync(etcd.AllAsync) is not RpcException;
        });
        return etcd;
    }

    public static RequestOp Put(string key, byte[] value, long lease = 0) =>
        new()
        {
            RequestPut = new PutRequest
            {
                Key = ByteString.CopyFromUtf8(key),
                Value = ByteString.CopyFrom(value),
                Lease = lease,
            },
        };

    /// <summary>Deletes every key with a prefix.</summary>
    public static RequestOp Delete(string prefix) =>
        new()
        {
            RequestDeleteRange = new DeleteRangeRequest
            {
                Key = ByteString.CopyFromUtf8(prefix),
                RangeEnd = ByteString.CopyFromUtf8(prefix + "~"),
            },
        };

    /// <returns>The revision after the transaction.</returns>
    public async Task<long> WriteAsync(params IEnumerable<RequestOp> operations) =>
        (await Keys.TxnAsync(new TxnRequest { Success = { operations } }, cancellationToken: Cancellation)).Header.Revision;

    public async Task CompactAsync(long revision) =>
        await Keys.CompactAsync(new CompactionRequest { Revision = revision, Physical = true }, cancellationToken: Cancellation);

    public async Task<(long Revision, IReadOnlyList<KeyValue> Pairs)> AllAsync()
    {
        var answer = await Keys.RangeAsync(
            new RangeRequest { Key = ByteString.CopyFrom(0), RangeEnd = ByteString.CopyFrom(0) },
            cancellationToken: Cancellation
        );
        return (answer.Header.Revision, answer.Kvs);
    }

    public async ValueTask DisposeAsync()
    {
        _channel.Dispose();
        _process.Kill();
        await _process.WaitForExitAsync();
        _process.Dispose();
    }
}
