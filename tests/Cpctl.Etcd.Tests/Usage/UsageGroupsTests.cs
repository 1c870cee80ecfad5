using System.Text;
using Cpctl.Etcd.Usage;

namespace Cpctl.Etcd.Tests.Usage;

[Trait("Category", "Unit")]
public sealed class UsageGroupsTests
{
    [Fact]
    public void IndexOf_EndlessNamespaces_AreMergedAndKeepTheirWriter()
    {
        var groups = new UsageGroups();

        foreach (var number in Enumerable.Range(0, UsageGroups.MostGroups * 3))
            groups.All[groups.IndexOf(Encoding.UTF8.GetBytes($"/registry/pods/n{number}/one"), "loop"u8)].Bytes++;

        Assert.Equal(UsageGroups.MostGroups + 1, groups.All.Count);
        Assert.Equal(new UsageSource("loop", "pods", "(more)", UsageGroups.MostGroups * 3), groups.Top());
    }
}
