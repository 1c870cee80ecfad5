using System.Globalization;

namespace Cpctl.Etcd.Client;

/// <summary>Formats cluster and member ids as 16 hexadecimal digits. Parsing also accepts etcd's form without leading zeros.</summary>
public static class MemberId
{
    public static string ToText(ulong id) => id.ToString("x16", CultureInfo.InvariantCulture);

    public static bool TryParse(string? text, out ulong id) =>
        ulong.TryParse(text, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out id);
}
