namespace Cpctl.Etcd.Database;

/// <summary>Collects damage found in a database. Stores the first findings and only counts later ones, to bound memory use.</summary>
internal sealed class DatabaseDamageCollector(int pageSize)
{
    private const int MaxListed = 50;
    private readonly List<DatabaseDamage> _first = [];

    public IReadOnlyList<DatabaseDamage> First => _first;

    public int Count { get; private set; }

    public void Add(string what) => Add(new DatabaseDamage(null, what));

    public void AddPage(ulong page, string what) =>
        Add(new DatabaseDamage(page <= (ulong)(long.MaxValue / pageSize) ? (long)page * pageSize : null, $"page {page}: {what}"));

    private void Add(DatabaseDamage damage)
    {
        Count++;
        if (_first.Count < MaxListed)
            _first.Add(damage);
    }
}
