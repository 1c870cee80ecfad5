using Cpctl.Etcd.Client;
using Etcdserverpb;

namespace Cpctl.Etcd.Tests.Client;

[Trait("Category", "Unit")]
public sealed class StorageVersionStatusTests
{
    private const string Version = "1205332e372e31";
    private const string Storage = "5a05332e362e30";

    [Theory]
    [InlineData(Version, null, null)]
    [InlineData(Version + Storage + "6a00", "3.6.0", null)]
    [InlineData(Version + Storage + "6a0908011205332e362e30", "3.6.0", "3.6.0")]
    [InlineData(Version + Storage + "6a071205332e362e30", "3.6.0", null)]
    public void Of_Answer_TellsStorageVersionAndEnabledDowngrade(string hex, string? version, string? downgradeTo)
    {
        var state = StorageVersionStatus.Of(StatusResponse.Parser.ParseFrom(Convert.FromHexString(hex)));

        Assert.Equal((version, downgradeTo), (state?.Version.ToString(), state?.DowngradeTo?.ToString()));
    }
}
