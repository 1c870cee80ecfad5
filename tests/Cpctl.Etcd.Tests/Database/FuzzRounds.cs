using System.Globalization;

namespace Cpctl.Etcd.Tests.Database;

/// <summary>The number of rounds for long fuzz tests.</summary>
internal static class FuzzRounds
{
    private const string Variable = "CPCTL_FUZZ_ROUNDS";

    /// <param name="standard">Without the variable.</param>
    public static long Or(long standard) =>
        Environment.GetEnvironmentVariable(Variable) is { Length: > 0 } text ? long.Parse(text, CultureInfo.InvariantCulture) : standard;
}
