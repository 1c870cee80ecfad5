using System.Text;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Recovery.Destinations;

namespace Cpctl.Recovery.Tests.Destinations;

[Trait("Category", "Unit")]
public sealed class ConfiguredDestinationOpenerTests
{
    [Fact]
    public void CredentialsOf_SecretWrittenWithALineEnd_IsWithoutIt()
    {
        var credentials = ConfiguredDestinationOpener.CredentialsOf(Of(("accessKeyID", "key\n"), ("secretAccessKey", "hidden\n")), "store");
        var key = credentials.Identity.GetCredentials();
        Assert.Equal(
            ("key", "hidden", false, "Secret cpctl-system/store"),
            (key.AccessKey, key.SecretKey, key.UseToken, credentials.Source)
        );
    }

    [Fact]
    public void CredentialsOf_SecretWithASessionToken_HasIt()
    {
        var secret = Of(("accessKeyID", "key"), ("secretAccessKey", "hidden"), ("sessionToken", "session\n"));
        Assert.Equal("session", ConfiguredDestinationOpener.CredentialsOf(secret, "store").Identity.GetCredentials().Token);
    }

    [Theory]
    [InlineData("eu-central-1", "https://s3.eu-central-1.amazonaws.com/")]
    [InlineData("cn-north-1", "https://s3.cn-north-1.amazonaws.com.cn/")]
    public void EndpointOf_Region_IsAmazons(string region, string endpoint) =>
        Assert.Equal(endpoint, S3EnvironmentConnector.EndpointOf(region).AbsoluteUri);

    [Fact]
    public void CredentialsOf_NoSecret_SaysHowItIsMade()
    {
        var missing = Assert.Throws<CpctlException>(() => ConfiguredDestinationOpener.CredentialsOf(null, "store"));
        Assert.Equal("there is no Secret cpctl-system/store", missing.Why);
        Assert.Contains("create secret generic store", missing.Remedy, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("accessKeyID", "secretAccessKey")]
    [InlineData("secretAccessKey", "accessKeyID")]
    public void CredentialsOf_KeyIsMissingOrEmpty_NamesIt_AndNotTheOther(string there, string missing)
    {
        foreach (var secret in new[] { Of((there, "hidden")), Of((there, "hidden"), (missing, "")) })
        {
            var refused = Assert.Throws<CpctlException>(() => ConfiguredDestinationOpener.CredentialsOf(secret, "store"));
            Assert.Equal($"Secret cpctl-system/store has no {missing}", refused.Why);
            Assert.DoesNotContain("hidden", refused.ToString(), StringComparison.Ordinal);
        }
    }

    private static Secret Of(params (string Key, string Value)[] data) =>
        new() { Data = data.ToDictionary(one => one.Key, one => Encoding.UTF8.GetBytes(one.Value)) };
}
