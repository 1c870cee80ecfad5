using System.Security.Cryptography;
using System.Text;

namespace Cpctl.Fuzzing;

/// <summary>Finds the PEM blocks of an input, so that fuzzing can mutate the data that they encode.</summary>
internal static class PemParts
{
    public static IReadOnlyList<FuzzPart> Of(byte[] whole)
    {
        var parts = new List<FuzzPart>();
        var text = Encoding.Latin1.GetString(whole);
        for (var from = 0; PemEncoding.TryFind(text.AsSpan(from), out var found); )
        {
            var content = Convert.FromBase64String(text[(from + found.Base64Data.Start.Value)..(from + found.Base64Data.End.Value)]);
            parts.Add(new PemPart(from + found.Base64Data.Start.Value, from + found.Base64Data.End.Value, FuzzSeed.Of(content)));
            from += found.Location.End.Value;
        }

        return parts;
    }

    private sealed record PemPart(int Start, int End, FuzzSeed Content) : FuzzPart(Start, End)
    {
        public override byte[] Damaged(Random random, byte[] whole) =>
            Encoding.ASCII.GetBytes(
                Convert.ToBase64String(Content.Damaged(random), Base64FormattingOptions.InsertLineBreaks).ReplaceLineEndings("\n")
            );
    }
}
