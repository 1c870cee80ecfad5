namespace Cpctl.Fuzzing;

/// <summary>A place in an input that holds a value.</summary>
/// <param name="Start">Of its first byte.</param>
/// <param name="End">Behind its last byte.</param>
internal closed record FuzzPart(int Start, int End)
{
    /// <summary>Returns the damaged replacement for this part of the input.</summary>
    public abstract byte[] Damaged(Random random, byte[] whole);
}
