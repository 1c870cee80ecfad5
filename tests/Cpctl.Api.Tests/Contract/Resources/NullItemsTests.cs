using System.Text.Json;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Api.Tests.Contract.Resources;

[Trait("Category", "Unit")]
public sealed class NullItemsTests
{
    [Theory]
    [InlineData("""{"spec":{"certSANs":["a",null]}}""", true)]
    [InlineData("""{"status":{"conditions":[null]}}""", true)]
    [InlineData("""{"status":{"etcd":{"members":[{"name":"cp1","id":"1","peerURLs":[null]}]}}}""", true)]
    [InlineData("""{"spec":{"certSANs":["null"]},"status":null}""", false)]
    [InlineData("""{"spec":{"apiServer":{"auditPolicy":{"rules":[{"resources":[null]}]}}}}""", false)]
    [InlineData("""{"spec":{"kubelet":{"allowedUnsafeSysctls":[null]}}}""", false)]
    public void Reject_NullInAList_FailsUnlessTheFieldIsFreeForm(string json, bool fails)
    {
        var read = JsonSerializer.Deserialize(json, ApiJson.Default.ControlPlane);

        var failure = Record.Exception(() => NullItems.Reject(read, ApiJson.Default.ControlPlane));

        Assert.Equal(fails ? typeof(JsonException) : null, failure?.GetType());
    }
}
