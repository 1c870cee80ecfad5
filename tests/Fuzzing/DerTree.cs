using System.Formats.Asn1;

namespace Cpctl.Fuzzing;

/// <summary>
/// Parses certificates, requests and keys into DER elements, so that fuzzing can change one and keep all enclosing lengths valid.
/// </summary>
internal sealed class DerTree
{
    private readonly Element _root;
    private readonly List<Element> _elements = [];

    private DerTree(Element root)
    {
        _root = root;
        Collect(root);
    }

    /// <returns>Null when it is no sequence in DER.</returns>
    public static DerTree? TryParse(byte[] bytes) =>
        bytes.Length > 8 && bytes[0] == 0x30 && TryElements(bytes) is [var root] ? new DerTree(root) : null;

    public byte[] Damaged(Random random)
    {
        var target = _elements[random.Next(_elements.Count)];
        var other = _elements[random.Next(_elements.Count)];
        var own = target.Encode(null, []);
        byte[] changed = random.Next(8) switch
        {
            0 => [],
            1 => [.. own, .. own],
            2 => other.Encode(null, []),
            3 => Element.Wrap((byte)random.Next(256), target.Content()),
            4 => Element.Wrap(target.Tag, []),
            5 => Element.Wrap(target.Tag, [0xFF, .. target.Content()]),
            _ => Element.Wrap(target.Tag, ByteDamage.Of(random, target.Content())),
        };
        return _root.Encode(target, changed);
    }

    private static List<Element>? TryElements(ReadOnlyMemory<byte> bytes)
    {
        var elements = new List<Element>();
        try
        {
            while (!bytes.IsEmpty)
            {
                _ = AsnDecoder.ReadEncodedValue(bytes.Span, AsnEncodingRules.DER, out var offset, out var length, out var consumed);
                if ((bytes.Span[0] & 0x1F) == 0x1F)
                    return null;
                var content = bytes.Slice(offset, length);
                elements.Add(
                    new Element(
                        bytes.Span[0],
                        content.ToArray(),
                        (bytes.Span[0] & 0x20) != 0 || (bytes.Span[0] == 0x04 && length > 2) ? TryElements(content) : null
                    )
                );
                bytes = bytes[consumed..];
            }
        }
        catch (AsnContentException)
        {
            return null;
        }

        return elements;
    }

    private void Collect(Element element)
    {
        _elements.Add(element);
        element.Children?.ForEach(Collect);
    }

    private sealed record Element(byte Tag, byte[] Value, List<Element>? Children)
    {
        public static byte[] Wrap(byte tag, byte[] content) =>
            content.Length switch
            {
                < 0x80 => [tag, (byte)content.Length, .. content],
                < 0x100 => [tag, 0x81, (byte)content.Length, .. content],
                < 0x10000 => [tag, 0x82, (byte)(content.Length >> 8), (byte)content.Length, .. content],
                _ => [tag, 0x83, (byte)(content.Length >> 16), (byte)(content.Length >> 8), (byte)content.Length, .. content],
            };

        public byte[] Content() => Value;

        public byte[] Encode(Element? target, byte[] changed)
        {
            if (ReferenceEquals(this, target))
                return changed;
            return Wrap(Tag, target is null || Children is null ? Value : [.. Children.SelectMany(child => child.Encode(target, changed))]);
        }
    }
}
