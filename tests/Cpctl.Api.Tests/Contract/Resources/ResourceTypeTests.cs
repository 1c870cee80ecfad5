using Cpctl.Api.Contract.Resources;

namespace Cpctl.Api.Tests.Contract.Resources;

[Trait("Category", "Unit")]
public sealed class ResourceTypeTests
{
    [Fact]
    public void Serializers_EveryKind_KnowItAndItsList()
    {
        var kinds = typeof(ResourceTypes)
            .GetMethods()
            .Where(method => method.ReturnType.IsGenericType)
            .Select(method => method.ReturnType.GenericTypeArguments[0])
            .ToList();

        Assert.Contains(typeof(PodEviction), kinds);
        Assert.All(kinds, kind => Assert.NotNull(ApiJson.Default.GetTypeInfo(kind)));
        Assert.All(kinds, kind => Assert.NotNull(ApiJson.Default.GetTypeInfo(typeof(ResourceList<>).MakeGenericType(kind))));
    }
}
