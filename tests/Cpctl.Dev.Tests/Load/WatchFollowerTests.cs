using System.IO.Pipelines;
using System.Net;
using System.Text;
using Cpctl.DevCluster.Load;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Dev.Tests.Load;

[Trait("Category", "Unit")]
public sealed class WatchFollowerTests
{
    private const string Silent = "a body that never comes";

    private const string Later = "503 with Retry-After, from a server that ends its watches";

    private const string Unavailable = "503 without Retry-After";

    private const string Gone = """{"type":"ERROR","object":{"kind":"Status","code":410,"message":"too old resource version: 7 (9)"}}""";

    [Fact]
    public async Task Run_RevisionIsGone_BeginsAnewWithAllThereIs()
    {
        using var end = new CancellationTokenSource();
        using var server = new Watches([Added("one", 7), Gone, Added("one", 7) + "\n" + Added("two", 9)], end);
        using var http = new HttpClient(server);
        var follower = Follower(http);

        await follower.RunAsync(end.Token);

        Assert.Equal(["one", "two"], follower.Seen().Order());
        Assert.Equal([null, "7", null], server.From.Take(3));
        Assert.Equal([null, null], follower.Log.Attempts().Select(attempt => attempt.Failure));
    }

    [Fact]
    public async Task Run_TheOpeningTimesOut_CountsAFailureAndOpensAgain()
    {
        using var end = new CancellationTokenSource();
        using var server = new Watches([null, Added("one", 7)], end);
        using var http = new HttpClient(server);
        var follower = Follower(http);

        await follower.RunAsync(end.Token);

        Assert.Equal(["one"], follower.Seen());
        Assert.Equal(["watch: timed out", null], follower.Log.Attempts().Select(attempt => attempt.Failure));
    }

    [Theory]
    [InlineData(Later, 10, 0)]
    [InlineData(Later, 11, 1)]
    [InlineData(Unavailable, 1, 1)]
    public async Task Run_TheOpeningIsRefused_FailsOnlyWhereClientGoWould(string refusal, int times, int failures)
    {
        using var end = new CancellationTokenSource();
        using var server = new Watches([.. Enumerable.Repeat(refusal, times), Added("one", 7)], end);
        using var http = new HttpClient(server);
        var follower = Follower(http);

        await follower.RunAsync(end.Token);

        Assert.Equal(["one"], follower.Seen());
        Assert.Equal(failures, follower.Log.Attempts().Count(attempt => attempt.Failure is not null));
    }

    [Fact(Timeout = 120_000)]
    public async Task Run_TheWatchStaysSilent_OpensAgain()
    {
        using var end = new CancellationTokenSource();
        using var server = new Watches([Silent, Added("one", 7)], end);
        using var http = new HttpClient(server);
        var time = new FakeTimeProvider();
        var follower = Follower(http, time);

        var run = follower.RunAsync(end.Token);
        while (!run.IsCompleted)
        {
            TestContext.Current.CancellationToken.ThrowIfCancellationRequested();
            time.Advance(TimeSpan.FromSeconds(1));
            await Task.Yield();
        }

        await run;
        Assert.Equal(["one"], follower.Seen());
    }

    private static WatchFollower Follower(HttpClient http, TimeProvider? time = null) =>
        new(new ApiRoute("watch", () => "server", KeepsConnection: true), http, new LoadClock(time ?? TimeProvider.System));

    private static string Added(string name, int version) =>
        $$$$"""{"type":"ADDED","object":{"metadata":{"name":"{{{{name}}}}","resourceVersion":"{{{{version}}}}"}}}""";

    /// <summary>Answers each opening with the next body, or a timeout for null, and ends the follower after the last.</summary>
    private sealed class Watches(string?[] bodies, CancellationTokenSource end) : HttpMessageHandler
    {
        public List<string?> From { get; } = [];

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            From.Add(System.Web.HttpUtility.ParseQueryString(request.RequestUri!.Query)["resourceVersion"]);
            if (From.Count > bodies.Length)
                await end.CancelAsync();
            cancellationToken.ThrowIfCancellationRequested();
            var body = bodies[From.Count - 1] ?? throw new TaskCanceledException("timed out");
            return new HttpResponseMessage(body is Later or Unavailable ? HttpStatusCode.ServiceUnavailable : HttpStatusCode.OK)
            {
                Headers = { RetryAfter = body == Later ? new(TimeSpan.Zero) : null },
                Content = body == Silent ? new StreamContent(new Pipe().Reader.AsStream()) : new StringContent(body, Encoding.UTF8),
            };
        }
    }
}
