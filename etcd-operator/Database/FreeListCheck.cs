namespace Cpctl.Etcd.Database;

/// <summary>Checks that each page of a bbolt file is either in use or in the stored freelist, but not both.</summary>
/// <param name="met">Pages in use.</param>
/// <param name="last">How many pages there are.</param>
internal sealed class FreeListCheck(PageIdBitSet met, ulong last, DatabaseDamageCollector damage)
{
    /// <exception cref="InvalidDataException">The page is not a freelist, or is truncated.</exception>
    public void Run(BoltPage page)
    {
        if (page.Kind != BoltPage.FreeList)
            throw new InvalidDataException("it is not a list of free pages");

        var free = new PageIdBitSet(last);
        var (first, count) = page.FreeIds;
        for (var i = 0; i < count; i++)
        {
            var id = page.FreeId(first, i);
            var wrong =
                id >= last ? "it is listed as free and does not exist"
                : met.Contains(id) ? "it is listed as free and in use"
                : !free.Add(id) ? "it is listed as free twice"
                : null;
            if (wrong is not null)
                damage.AddPage(id, wrong);
        }

        for (var id = 0UL; id < last && met.Count + free.Count < last; id++)
        {
            if (!met.Contains(id) && free.Add(id))
                damage.AddPage(id, "it is neither in use nor free");
        }
    }
}
