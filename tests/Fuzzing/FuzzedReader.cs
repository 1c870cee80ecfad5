namespace Cpctl.Fuzzing;

/// <summary>A fuzz target: a parser of untrusted input.</summary>
/// <param name="Name">Names it in findings.</param>
/// <param name="Seeds">Real inputs, small ones: what they consist of is damaged.</param>
/// <param name="Read">Reads, and uses what it got as its callers do.</param>
/// <param name="Refusals">The exceptions that its documentation names; none where it never throws.</param>
internal sealed record FuzzedReader(string Name, IReadOnlyList<FuzzSeed> Seeds, Action<byte[]> Read, params Type[] Refusals)
{
    /// <summary>Inputs on which this parser once failed. They are replayed before any mutated input.</summary>
    public IReadOnlyList<string> Kept { get; init; } = [];

    /// <summary>Whether the parser takes milliseconds for an input. It then gets one input for every twenty that others get.</summary>
    public bool IsSlow { get; init; }

    public static FuzzSeed[] Texts(params string[] texts) =>
        [.. texts.Select(text => FuzzSeed.Of(System.Text.Encoding.UTF8.GetBytes(text)))];
}
