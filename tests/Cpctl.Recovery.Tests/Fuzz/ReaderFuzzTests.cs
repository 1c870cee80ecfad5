using Cpctl.Fuzzing;

namespace Cpctl.Recovery.Tests.Fuzz;

public sealed class ReaderFuzzTests : IDisposable
{
    private readonly RecoveryReaders _readers = new();

    public void Dispose() => _readers.Dispose();

    [Fact]
    [Trait("Category", "Unit")]
    [Trait("Category", "Long")]
    public async Task Readers_DamagedInput_RefuseItAsTheySay() => ReaderFuzz.Run(await _readers.AllAsync(), 0, 2_000);

    [Fact]
    [Trait("Category", "Soak")]
    public async Task Readers_DamagedInputForLong_RefuseItAsTheySay() => ReaderFuzz.RunLong(await _readers.AllAsync());
}
