using System.Text;
using Cpctl.Cluster.Redacting;
using Cpctl.Fuzzing;

namespace Cpctl.Bootstrap.Tests.Fuzz;

public sealed class ReaderFuzzTests
{
    private static readonly FuzzedReader[] Readers =
    [
        new(
            "objects for support",
            FuzzedReader.Texts(
                """{"items":[{"spec":{"containers":[{"env":[{"name":"A","value":"secret"}]}]},"metadata":{"annotations":{"kubectl.kubernetes.io/last-applied-configuration":"{}"}}}]}"""
            ),
            input => ObjectRedactor.OfJson(Encoding.UTF8.GetString(input))
        ),
        new(
            "manifest for support",
            FuzzedReader.Texts("spec:\n  containers:\n  - env:\n    - name: A\n      value: secret\n"),
            input => ObjectRedactor.OfYaml(Encoding.UTF8.GetString(input)),
            typeof(InvalidDataException)
        ),
    ];

    [Fact]
    [Trait("Category", "Unit")]
    [Trait("Category", "Long")]
    public void Readers_DamagedInput_RefuseItAsTheySay() => ReaderFuzz.Run(Readers, 0, 2_000);

    [Fact]
    [Trait("Category", "Soak")]
    public void Readers_DamagedInputForLong_RefuseItAsTheySay() => ReaderFuzz.RunLong(Readers);
}
