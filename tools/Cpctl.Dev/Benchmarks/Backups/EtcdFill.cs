using System.Security.Cryptography;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Database;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Net.Client;

namespace Cpctl.Dev.Benchmarks.Backups;

/// <summary>
/// Fills a cluster's etcd with ConfigMaps of 8 KB. The first 200 MB are real objects that the API server serves and caches; the rest go
/// under a key prefix that the API server does not read.
/// </summary>
internal sealed class EtcdFill(EtcdMemberClient member, EtcdCredentials credentials)
{
    public const string Namespace = "cpctl-bench";

    private const long ServedBytes = 200_000_000;
    private const int Portion = 1000;
    private const int PerTransaction = 50;
    private const int Writers = 8;

    private static readonly string Text = RandomNumberGenerator.GetHexString(8 * 1024, lowercase: true);

    private int _objects;

    /// <summary>Writes objects until the database reaches the given size.</summary>
    public async Task GrowToAsync(long bytes, CancellationToken cancellationToken)
    {
        for (var size = 0L; (size = (await member.StatusAsync(cancellationToken)).DbSize) < bytes; _objects += Portion)
        {
            var prefix = size < ServedBytes ? WellKnownEtcdKeys.ConfigMaps + Namespace : $"/{Namespace}/more";
            await PutAsync(
                Enumerable.Range(_objects, Portion).Select(number => ($"{prefix}/fill-{number}", Object(number))),
                cancellationToken
            );
        }
    }

    /// <summary>Writes in transactions, which is several times as fast as single writes.</summary>
    public async Task PutAsync(IEnumerable<(string Key, string Value)> pairs, CancellationToken cancellationToken)
    {
        using var handler = new SocketsHttpHandler { SslOptions = credentials.ToClientOptions() };
        using var channel = GrpcChannel.ForAddress(member.Endpoint, new GrpcChannelOptions { HttpHandler = handler });
        var puts = pairs.Select(pair => new RequestOp
        {
            RequestPut = new PutRequest { Key = ByteString.CopyFromUtf8(pair.Key), Value = ByteString.CopyFromUtf8(pair.Value) },
        });
        var parallel = new ParallelOptions { MaxDegreeOfParallelism = Writers, CancellationToken = cancellationToken };
        await Parallel.ForEachAsync(puts.Chunk(PerTransaction), parallel, async (some, token) =>
            await new KV.KVClient(channel).TxnAsync(new TxnRequest { Success = { some } }, cancellationToken: token)
        );
    }

    /// <summary>Builds a ConfigMap that an API server can read from etcd, with a unique UID.</summary>
    private static string Object(int number) =>
        $$$"""{"kind":"ConfigMap","apiVersion":"v1","metadata":{"name":"fill-{{{number}}}","namespace":"{{{Namespace}}}","uid":"{{{Guid.NewGuid()}}}","creationTimestamp":"2026-01-01T00:00:00Z"},"data":{"text":"{{{Text}}}"}}""";
}
