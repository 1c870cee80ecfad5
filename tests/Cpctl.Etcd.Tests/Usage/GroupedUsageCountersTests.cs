using System.Text;
using Cpctl.Etcd.Usage;

namespace Cpctl.Etcd.Tests.Usage;

[Trait("Category", "Unit")]
public sealed class GroupedUsageCountersTests
{
    [Theory]
    [InlineData("/calico/ipam/v2/block", "/calico/ipam/", "-")]
    [InlineData("cilium/state/identities/v1/id/7", "cilium/state/", "-")]
    [InlineData("/fill/1", "/fill/", "-")]
    [InlineData("/registry/serviceaccounts/shop/default", "serviceaccounts", "shop")]
    public void IndexOf_KeyWithoutAWriter_IsAResourceOnlyBelowKubernetesPrefix(string key, string resource, string space)
    {
        var groups = new GroupedUsageCounters();

        var index = groups.IndexOf(Encoding.UTF8.GetBytes(key), StoredWriter.Unknown);

        Assert.Equal((resource, space), (groups.All[index].Resource, groups.All[index].Namespace));
    }

    [Fact]
    public void IndexOf_EndlessNamespaces_AreMergedAndKeepTheirWriter()
    {
        var groups = new GroupedUsageCounters();

        foreach (var number in Enumerable.Range(0, GroupedUsageCounters.MostGroups * 3))
            groups.All[groups.IndexOf(Encoding.UTF8.GetBytes($"/registry/pods/n{number}/one"), "loop"u8)].Bytes++;

        Assert.Equal(GroupedUsageCounters.MostGroups + 1, groups.All.Count);
        Assert.Equal(new WriterResourceUsage("loop", "pods", "(more)", GroupedUsageCounters.MostGroups * 3), groups.Top());
    }
}
