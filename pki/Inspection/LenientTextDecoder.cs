using System.Text;

namespace Cpctl.Pki.Inspection;

/// <summary>Decodes any file as text without failing; binary content is later reported as neither PEM nor YAML.</summary>
internal static class LenientTextDecoder
{
    /// <returns>The text, and the name of its encoding unless that is UTF-8.</returns>
    /// <exception cref="IOException">The file cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">The caller may not read the file.</exception>
    public static (string Text, string? Encoding) Read(string path)
    {
        var bytes = File.ReadAllBytes(path);
        return bytes switch
        {
            [0xEF, 0xBB, 0xBF, ..] => (Encoding.UTF8.GetString(bytes.AsSpan(3)), null),
            [0xFF, 0xFE, ..] => (Encoding.Unicode.GetString(bytes.AsSpan(2)), "UTF-16"),
            [0xFE, 0xFF, ..] => (Encoding.BigEndianUnicode.GetString(bytes.AsSpan(2)), "UTF-16"),

            // Detect UTF-16 without a byte order mark: PEM and YAML start with ASCII, so every second byte is zero.
            [not 0, 0, not 0, 0, ..] => (Encoding.Unicode.GetString(bytes), "UTF-16"),
            [0, not 0, 0, not 0, ..] => (Encoding.BigEndianUnicode.GetString(bytes), "UTF-16"),
            _ => (Encoding.UTF8.GetString(bytes), null),
        };
    }
}
