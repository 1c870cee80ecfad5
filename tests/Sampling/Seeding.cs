using System.Globalization;
using CsCheck;

namespace Cpctl.Sampling;

/// <summary>Makes a property test draw the same cases in every run. CsCheck's own seed fixes only the first case.</summary>
internal static class Seeding
{
    private static readonly uint Seed = uint.Parse(
        Environment.GetEnvironmentVariable("CPCTL_PROPERTY_SEED") ?? "1",
        CultureInfo.InvariantCulture
    );

    public static Gen<T> Seeded<T>(this Gen<T> generator) => new SeededGen<T>(generator);

    private sealed class SeededGen<T>(Gen<T> generator) : Gen<T>
    {
        /// <summary>2^64 divided by the golden ratio, which spreads consecutive numbers over all states.</summary>
        private const ulong Spread = 0x9E3779B97F4A7C15;

        private ulong _drawn;

        // Each case has a generator of its own, so the cases do not depend on the thread that draws them.
        public override T Generate(PCG pcg, Size? min, out Size size) =>
            generator.Generate(new PCG(Seed, Interlocked.Increment(ref _drawn) * Spread), min, out size);
    }
}
