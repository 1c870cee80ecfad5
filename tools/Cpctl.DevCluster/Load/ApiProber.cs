using System.Text;
using System.Text.Json;
using Cpctl.Api.Contract.Configuration;

namespace Cpctl.DevCluster.Load;

/// <summary>
/// Sends requests to the API over one route. Every second request creates an object; the others read a built-in or a custom resource. Like
/// Kubernetes clients, it retries when a busy or terminating server sends Retry-After.
/// </summary>
/// <param name="http">A client that keeps its connection if the route requires it.</param>
/// <param name="ledger">Records the names of the acknowledged objects.</param>
public sealed class ApiProber(ApiRoute route, HttpClient http, WriteLedger ledger, LoadClock clock)
{
    /// <summary>The prefix of object names. It is unique for each run, because a killed run leaves its objects behind.</summary>
    private readonly string _prefix = $"{route.Name.Replace(' ', '-').ToLowerInvariant()}-{Guid.NewGuid():N}";

    public string CustomResourcePath { get; init; } = LoadNamespace.CustomResourcePath;

    public RouteLog Log { get; } = new(route.Name);

    public Task RunAsync(double perSecond, CancellationToken cancellationToken) =>
        PacedLoop.RunAsync(perSecond, AskAsync, clock.Time, cancellationToken);

    internal Task AskAsync(int number) =>
        (number % 4) switch
        {
            1 => SendAsync(HttpMethod.Get, LoadNamespace.SeedPath, null, null),
            3 => SendAsync(HttpMethod.Get, CustomResourcePath, null, null),
            _ => CreateAsync($"{_prefix}-{number}"),
        };

    private Task CreateAsync(string name) => SendAsync(HttpMethod.Post, LoadNamespace.ConfigMapsPath, LoadNamespace.ConfigMap(name), name);

    private async Task SendAsync(HttpMethod method, string path, string? body, string? name)
    {
        var started = clock.Now;
        string? failure;
        var (isCut, retry) = (false, new RetryAfter(http, clock.Time));
        try
        {
            using var answer = await retry.SendAsync(Request, HttpCompletionOption.ResponseContentRead, CancellationToken.None);
            failure = answer.IsSuccessStatusCode
                ? null
                : $"{method} {path}: {(int)answer.StatusCode} {MessageOf(await answer.Content.ReadAsStringAsync())}";
        }
        catch (Exception e) when (e is HttpRequestException or TaskCanceledException or IOException)
        {
            failure = $"{method} {path}: {e.GetBaseException().Message}";
            isCut = route.KeepsConnection && e is not TaskCanceledException;
        }
        if (name is not null && failure is null)
            ledger.Acknowledge(name, clock.Now);
        Log.Add(new Attempt(started, clock.Now, method != HttpMethod.Get, failure, isCut, retry.Repeats));

        HttpRequestMessage Request() =>
            new(method, $"https://{route.Host()}:{ComponentPorts.ApiServer}{path}")
            {
                Content = body is null ? null : new StringContent(body, Encoding.UTF8, "application/json"),
            };
    }

    /// <summary>Returns the message of a Status response, or else the body itself.</summary>
    private static string MessageOf(string body)
    {
        try
        {
            using var status = JsonDocument.Parse(body);
            return status.RootElement.TryGetProperty("message", out var message) ? message.GetString() ?? "" : body;
        }
        catch (JsonException)
        {
            return body.Trim();
        }
    }
}
