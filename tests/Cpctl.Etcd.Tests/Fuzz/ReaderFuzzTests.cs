using Cpctl.Fuzzing;

namespace Cpctl.Etcd.Tests.Fuzz;

public sealed class ReaderFuzzTests
{
    [Fact]
    [Trait("Category", "Unit")]
    [Trait("Category", "Long")]
    public void Readers_DamagedInput_RefuseItAsTheySay()
    {
        using var readers = new EtcdReaders();
        ReaderFuzz.Run(readers.All(), 0, 2_000);
    }

    [Fact]
    [Trait("Category", "Soak")]
    public void Readers_DamagedInputForLong_RefuseItAsTheySay()
    {
        using var readers = new EtcdReaders();
        ReaderFuzz.RunLong(readers.All());
    }
}
