using Cpctl.Fuzzing;

namespace Cpctl.Api.Tests.Fuzz;

public sealed class ReaderFuzzTests : IDisposable
{
    private readonly ApiReaders _readers = new();

    public void Dispose() => _readers.Dispose();

    [Fact]
    [Trait("Category", "Unit")]
    [Trait("Category", "Long")]
    public void Readers_DamagedInput_RefuseItAsTheySay() => ReaderFuzz.Run(_readers.All(), 0, 2_000);

    [Fact]
    [Trait("Category", "Soak")]
    public void Readers_DamagedInputForLong_RefuseItAsTheySay() => ReaderFuzz.RunLong(_readers.All());
}
