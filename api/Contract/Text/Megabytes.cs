using System.Diagnostics.CodeAnalysis;
using System.Globalization;

namespace Cpctl.Api.Contract.Text;

/// <summary>Formats a size in decimal megabytes, with one decimal place and without the unit.</summary>
public static class Megabytes
{
    [return: NotNullIfNotNull(nameof(bytes))]
    public static string? Of(long? bytes) => (bytes / 1e6)?.ToString("0.0", CultureInfo.InvariantCulture);
}
