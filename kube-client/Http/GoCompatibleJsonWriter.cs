using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;

namespace Cpctl.KubeClient.Http;

/// <summary>
/// Writes JSON with the same escape sequences as Go. Kubernetes stores a ControllerRevision's data as sent and compares it byte by byte.
/// With other escapes, the API server would reject every later patch, including the one by which a StatefulSet adopts the revision.
/// </summary>
internal static partial class GoCompatibleJsonWriter
{
    public static byte[] ToUtf8(JsonNode node) =>
        Encoding.UTF8.GetBytes(Escape().Replace(Encoding.UTF8.GetString(StrictJson.ToUtf8(node)), Respell));

    private static string Respell(Match escape)
    {
        if (escape.Length == 2)
            return escape.Value;
        var code = int.Parse(escape.ValueSpan[2..], NumberStyles.HexNumber, CultureInfo.InvariantCulture);
        return code is < ' ' or '<' or '>' or '&' or 0x2028 or 0x2029 ? @"\u" + code.ToString("x4", CultureInfo.InvariantCulture)
            : code is '"' or '\\' ? @"\" + new string((char)code, 1)
            : new string((char)code, 1);
    }

    [GeneratedRegex(@"\\\\|\\u[0-9A-Fa-f]{4}", RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture, RegexTimeout.Milliseconds)]
    private static partial Regex Escape();
}
