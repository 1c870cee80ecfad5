using System.Text;

namespace Cpctl.Agent.LocalApi;

/// <summary>The head of a request; a body is not read.</summary>
/// <param name="Method">For example GET.</param>
/// <param name="Path">Without a query.</param>
/// <param name="Headers">Names are case-insensitive; the first of duplicate headers wins.</param>
internal sealed record HttpRequest(string Method, string Path, IReadOnlyDictionary<string, string> Headers)
{
    /// <summary>The maximum size of a request's head. A token with many groups has about 8 KiB.</summary>
    private const int MaxBytes = 16 * 1024;

    /// <returns>Null if the input is not an HTTP/1 request, or is too long.</returns>
    public static async Task<HttpRequest?> ReadAsync(Stream stream, CancellationToken cancellationToken)
    {
        var buffer = new byte[MaxBytes];
        for (var length = 0; length < buffer.Length; )
        {
            var read = await stream.ReadAsync(buffer.AsMemory(length), cancellationToken);
            if (read == 0)
                return null;

            length += read;
            if (buffer.AsSpan(0, length).IndexOf("\r\n\r\n"u8) is >= 0 and var end)
                return Parse(Encoding.ASCII.GetString(buffer, 0, end).Split("\r\n"));
        }

        return null;
    }

    /// <summary>Formats the request's method and path. Omits the headers, which may contain credentials.</summary>
    public override string ToString() => $"{Method} {Path}";

    private static HttpRequest? Parse(string[] lines)
    {
        // Reject control characters: a component could treat a bare line feed as a line end, which allows request smuggling.
        if (lines.Any(line => line.Any(character => char.IsControl(character) && character != '\t')))
            return null;

        if (lines[0].Split(' ') is not [var method, ['/', ..] path, ['H', 'T', 'T', 'P', '/', '1', '.', ..]])
            return null;

        var headers = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);
        foreach (var line in lines.Skip(1))
        {
            if (line.Split(':', 2) is [var name, var value])
                headers.TryAdd(name, value.Trim());
        }

        return new HttpRequest(method, path.Split('?')[0], headers);
    }
}
