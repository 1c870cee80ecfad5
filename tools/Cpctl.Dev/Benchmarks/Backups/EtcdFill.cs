using System.Security.Cryptography;
using System.Text;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Database;

namespace Cpctl.Dev.Benchmarks.Backups;

/// <summary>
/// Fills a cluster's etcd with ConfigMaps of 8 KB. The first 200 MB are real objects that the API server serves and caches; the rest go
/// under a key prefix that the API server does not read.
/// </summary>
internal sealed class EtcdFill(EtcdMember member)
{
    public const string Namespace = "cpctl-bench";

    private const long ServedBytes = 200_000_000;
    private const int Portion = 1000;
    private const int Writers = 32;

    private static readonly string Text = RandomNumberGenerator.GetHexString(8 * 1024, lowercase: true);

    private int _objects;

    /// <summary>Writes objects until the database reaches the given size.</summary>
    public async Task GrowToAsync(long bytes, CancellationToken cancellationToken)
    {
        var options = new ParallelOptions { MaxDegreeOfParallelism = Writers, CancellationToken = cancellationToken };
        for (var size = 0L; (size = (await member.StatusAsync(cancellationToken)).DbSize) < bytes; _objects += Portion)
        {
            var prefix = size < ServedBytes ? RegistryKeys.ConfigMaps + Namespace : $"/{Namespace}/more";
            await Parallel.ForEachAsync(Enumerable.Range(_objects, Portion), options, async (number, cancellationToken) =>
                await member.PutAsync($"{prefix}/fill-{number}", Object(number), cancellationToken)
            );
        }
    }

    /// <summary>Builds a ConfigMap that an API server can read from etcd, with a unique UID.</summary>
    private static byte[] Object(int number) =>
        Encoding.UTF8.GetBytes(
            $$$"""{"kind":"ConfigMap","apiVersion":"v1","metadata":{"name":"fill-{{{number}}}","namespace":"{{{Namespace}}}","uid":"{{{Guid.NewGuid()}}}","creationTimestamp":"2026-01-01T00:00:00Z"},"data":{"text":"{{{Text}}}"}}"""
        );
}
