namespace Cpctl.DevCluster.Load;

/// <summary>An interval in which none of a client's requests succeeded.</summary>
/// <param name="At">When the gap began, relative to the start of the load.</param>
public sealed record Gap(TimeSpan At, TimeSpan Length)
{
    /// <summary>
    /// Finds the longest interval between the times in <paramref name="acknowledged"/>. The start and the end count too, so a client
    /// without any success has one gap.
    /// </summary>
    public static Gap Longest(IEnumerable<TimeSpan> acknowledged, TimeSpan from, TimeSpan to)
    {
        var longest = new Gap(from, TimeSpan.Zero);
        var last = from;
        foreach (var time in acknowledged.Where(time => time > from && time < to).Order().Append(to))
        {
            if (time - last > longest.Length)
                longest = new Gap(last, time - last);
            last = time;
        }
        return longest;
    }
}
