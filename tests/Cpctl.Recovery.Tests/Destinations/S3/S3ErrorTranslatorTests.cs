using System.Net;
using System.Text;
using Cpctl.Recovery.Destinations.S3;
using Cpctl.Recovery.Tests.Fuzz;

namespace Cpctl.Recovery.Tests.Destinations.S3;

/// <summary>Tests the handling of S3 error responses that the test store never gives.</summary>
[Trait("Category", "Unit")]
public sealed class S3ErrorTranslatorTests
{
    [Theory]
    [InlineData(403, "InvalidAccessKeyId", "the store does not know the access key")]
    [InlineData(403, "AccessDenied", "the access key has no permission for this")]
    [InlineData(403, "RequestTimeTooSkewed", "the clocks of this machine and the store differ too much")]
    [InlineData(400, "ExpiredToken", "the session token has expired")]
    [InlineData(507, "XMinioStorageFull", "the store is full")]
    [InlineData(400, "AuthorizationHeaderMalformed", "the bucket is in another region than us-east-1")]
    [InlineData(400, "Strange", "in the store's words (Strange)")]
    public async Task Refusal_Code_IsTold(int status, string code, string why)
    {
        var refused = await RefusedAsync(status, $"<Error><Code>{code}</Code><Message>in the store's words</Message></Error>");

        Assert.StartsWith(why, refused.Why, StringComparison.Ordinal);
        Assert.Equal("can't list at s3://backups", refused.What);
        Assert.NotEmpty(refused.Remedy);
        Assert.False(refused.IsUnreachable);
    }

    [Theory]
    [InlineData(403, "the access key has no permission for this")]
    [InlineData(301, "the bucket is in another region than us-east-1")]
    public async Task Refusal_WithoutADocument_IsToldByItsStatus(int status, string why) =>
        Assert.StartsWith(why, (await RefusedAsync(status, "")).Why, StringComparison.Ordinal);

    [Fact]
    public async Task Answer_OfAWebSite_IsNoStore() =>
        Assert.Contains("not like an S3 store", (await RefusedAsync(200, "<html><p>Welcome")).Why, StringComparison.Ordinal);

    [Theory]
    [InlineData(true, "http://store.example/backups/?")]
    [InlineData(false, "http://backups.store.example/?")]
    public async Task Request_Style_PutsTheBucketIntoPathOrHost(bool pathStyle, string address)
    {
        var handler = new AnsweringStore { Status = HttpStatusCode.Forbidden };
        using var destination = S3Places.AnsweredBy(handler, pathStyle);
        await Assert.ThrowsAsync<S3Exception>(() => destination.ListAsync(Cancellation));

        Assert.All(handler.Asked, asked => Assert.StartsWith(address, asked, StringComparison.Ordinal));
        Assert.NotEmpty(handler.Asked);
    }

    private static async Task<S3Exception> RefusedAsync(int status, string body)
    {
        var store = new AnsweringStore { Status = (HttpStatusCode)status, Answer = Encoding.UTF8.GetBytes(body) };
        using var destination = S3Places.AnsweredBy(store);
        return await Assert.ThrowsAsync<S3Exception>(() => destination.ListAsync(Cancellation));
    }
}
