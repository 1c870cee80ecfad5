namespace Cpctl.Recovery.Age;

/// <summary>Base64 as the age encryption format requires it: no padding, and only one valid encoding for any data.</summary>
internal static class AgeBase64
{
    public static string Encode(ReadOnlySpan<byte> bytes) => Convert.ToBase64String(bytes).TrimEnd('=');

    /// <exception cref="FormatException">The text is not canonical base64.</exception>
    public static byte[] Decode(string text)
    {
        var bytes = Convert.FromBase64String(text + new string('=', (4 - (text.Length % 4)) % 4));
        return Encode(bytes) == text ? bytes : throw new FormatException("base64 that is not canonical");
    }
}
