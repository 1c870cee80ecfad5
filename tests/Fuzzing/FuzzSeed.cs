namespace Cpctl.Fuzzing;

/// <summary>
/// A real input, and what it is made of: JSON, PEM and DER are damaged where a reader looks, at their values, and so is what is wrapped in
/// them. What has no such parts is damaged as bytes.
/// </summary>
internal sealed class FuzzSeed
{
    /// <summary>One mutation in this many ignores the input's structure.</summary>
    private const int Blindly = 4;

    private readonly byte[] _whole;
    private readonly IReadOnlyList<FuzzPart> _parts;
    private readonly DerTree? _der;
    private readonly bool _isOfPlaces;

    private FuzzSeed(byte[] whole, IReadOnlyList<FuzzPart> parts, DerTree? der) =>
        (_whole, _parts, _der, _isOfPlaces) = (whole, parts, der, parts.Count == 0 && der is null && PlaceDamage.IsFor(whole));

    public static FuzzSeed Of(byte[] whole)
    {
        var parts = JsonParts.Of(whole) ?? PemParts.Of(whole);
        return new FuzzSeed(whole, parts, parts.Count == 0 ? DerTree.TryParse(whole) : null);
    }

    public byte[] Damaged(Random random)
    {
        if (_isOfPlaces)
            return PlaceDamage.Of(random, _whole);
        if (random.Next(Blindly) == 0)
            return ByteDamage.Of(random, _whole);
        if (_der is not null)
            return _der.Damaged(random);
        if (_parts.Count == 0)
            return ByteDamage.Of(random, _whole);
        var changed = new List<FuzzPart>();
        for (var changes = random.Next(1, 4); changes > 0; changes--)
        {
            var part = _parts[random.Next(_parts.Count)];
            if (changed.TrueForAll(other => part.End <= other.Start || part.Start >= other.End))
                changed.Add(part);
        }

        changed.Sort((one, other) => one.Start.CompareTo(other.Start));
        using var result = new MemoryStream(_whole.Length + 256);
        var done = 0;
        foreach (var part in changed)
        {
            result.Write(_whole, done, part.Start - done);
            result.Write(part.Damaged(random, _whole));
            done = part.End;
        }

        result.Write(_whole, done, _whole.Length - done);
        return result.ToArray();
    }
}
