using System.Net;
using Cpctl.Agent.Scraping;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Agent.Tests.Scraping;

[Trait("Category", "Unit")]
public sealed class MetricsRequestAuthorizerTests
{
    private readonly SimulatedReviews _reviews = new();
    private readonly FakeTimeProvider _time = new();
    private readonly MetricsRequestAuthorizer _sut;

    public MetricsRequestAuthorizerTests() => _sut = new MetricsRequestAuthorizer(_reviews, _time);

    [Theory]
    [InlineData(null, null, 401)]
    [InlineData(null, "unknown", 401)]
    [InlineData(null, "other", 403)]
    [InlineData(null, "good", null)]
    [InlineData("somebody", null, 403)]
    [InlineData("somebody", "good", 403)] // the certificate takes precedence over the token
    [InlineData(SimulatedReviews.Reader, null, null)]
    public async Task Refusal_ByWhoAsks(string? certificate, string? token, int? status) =>
        Assert.Equal(status, await AskAsync(certificate, token));

    [Fact]
    public async Task Refusal_NoApiServerAnswers_NobodyNewMay()
    {
        Assert.Null(await AskAsync(null, "good"));
        _reviews.Tokens["new"] = SimulatedReviews.Reader;
        foreach (
            var problem in new Exception[]
            {
                new KubernetesTransportException("connection refused", inner: null),
                new KubernetesApiException(HttpStatusCode.Forbidden, "Forbidden", "tokenreviews is forbidden"),
                new OperationCanceledException(),
            }
        )
        {
            _reviews.Problem = problem;

            Assert.Equal(503, await AskAsync(null, "new"));
            Assert.Equal(503, await AskAsync(SimulatedReviews.Reader, null));
            Assert.Null(await AskAsync(null, "good"));
        }

        _time.Advance(TimeSpan.FromMinutes(1));
        Assert.Equal(503, await AskAsync(null, "good"));
    }

    [Fact]
    public async Task Refusal_OnlyWhatWasAllowed_IsRemembered()
    {
        await AskAsync(null, "good");
        await AskAsync(null, "good");
        Assert.Equal(2, _reviews.Questions);

        await AskAsync(null, "other");
        _reviews.Tokens["other"] = SimulatedReviews.Reader;
        Assert.Null(await AskAsync(null, "other"));
    }

    [Fact]
    public async Task Refusal_TokenThatReadsLikeACertificate_CountsAsNone()
    {
        Assert.Null(await AskAsync(SimulatedReviews.Reader, null));

        Assert.Equal(401, await AskAsync(null, SimulatedReviews.Reader));
    }

    [Fact]
    public async Task Reviews_AskTheApiServer_WithAllThatItSaidOfTheUser()
    {
        var asked = new List<string>();
        var api = new FakeKubernetes
        {
            OnCreate = review =>
            {
                asked.Add(review["spec"]!.ToJsonString());
                review["status"] = System.Text.Json.Nodes.JsonNode.Parse(
                    (string?)review["kind"] == "TokenReview"
                        ? """{"authenticated":true,"user":{"username":"prometheus","uid":"7","groups":["a"],"extra":{"k":["v"]}}}"""
                        : """{"allowed":true}"""
                );
            },
        };
        var reviews = new AccessReviewClient(api);

        var user = await reviews.IdentifyAsync("secret", Cancellation);

        Assert.True(await reviews.MayReadMetricsAsync(user!, Cancellation));
        Assert.Equal(
            [
                """{"token":"secret"}""",
                """{"user":"prometheus","uid":"7","groups":["a"],"extra":{"k":["v"]},"nonResourceAttributes":{"path":"/metrics","verb":"get"}}""",
            ],
            asked
        );
    }

    private async Task<int?> AskAsync(string? certificate, string? token) =>
        (await _sut.RefusalAsync(certificate is null ? null : new UserInfo { Username = certificate }, token, Cancellation))?.Status;
}
