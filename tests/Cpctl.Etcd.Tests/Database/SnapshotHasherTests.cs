using System.Security.Cryptography;
using Cpctl.Etcd.Database;
using CsCheck;

namespace Cpctl.Etcd.Tests.Database;

[Trait("Category", "Unit")]
public sealed class SnapshotHasherTests
{
    [Fact]
    public void Hash_AnyLength_IsTheHashOfAll() =>
        Gen.Int[0, 700_000]
            .Select(RandomNumberGenerator.GetBytes)
            .Seeded()
            .Sample(content => Assert.Equal(Convert.ToHexStringLower(SHA256.HashData(content)), Hash(content).Sha256));

    [Fact]
    public void Hash_WithWhatEtcdAppends_TellsWhetherItMatches() =>
        Gen.Select(Gen.Int[0, 4].Select(half => half * 256), Gen.Int[0, 1_000_000], Gen.Bool)
            .Seeded()
            .Sample(
                (pages, place, isDamaged) =>
                {
                    var database = RandomNumberGenerator.GetBytes(pages * 512);
                    byte[] sent = [.. database, .. SHA256.HashData(database)];
                    sent[place % sent.Length] ^= (byte)(isDamaged ? 1 : 0);

                    Assert.Equal(new SnapshotDigest(sent.Length, Convert.ToHexStringLower(SHA256.HashData(sent)), !isDamaged), Hash(sent));
                    Assert.Null(Hash(database).TrailerMatches);
                }
            );

    private static SnapshotDigest Hash(byte[] content) => SnapshotHasher.Hash(new MemoryBytes(content), CancellationToken.None);
}
