using Cpctl.Fuzzing;

namespace Cpctl.Recovery.Tests.Fuzz;

public sealed class ReaderFuzzTests
{
    [Fact]
    [Trait("Category", "Unit")]
    [Trait("Category", "Long")]
    public async Task Readers_DamagedInput_RefuseItAsTheySay()
    {
        using var readers = new RecoveryReaders();
        ReaderFuzz.Run(await readers.AllAsync(), 0, 2_000);
    }

    [Fact]
    [Trait("Category", "Soak")]
    public async Task Readers_DamagedInputForLong_RefuseItAsTheySay()
    {
        using var readers = new RecoveryReaders();
        ReaderFuzz.RunLong(await readers.AllAsync());
    }
}
