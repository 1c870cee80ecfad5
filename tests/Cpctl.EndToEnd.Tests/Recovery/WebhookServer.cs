using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;

namespace Cpctl.EndToEnd.Tests.Recovery;

/// <summary>
/// An admission webhook that denies objects named <see cref="Forbidden"/>, and allows all others. It also converts custom resources,
/// by changing only their apiVersion.
/// </summary>
internal sealed class WebhookServer : IAsyncDisposable
{
    public const string Forbidden = "forbidden";

    private readonly HttpsServer _server;

    /// <param name="address">An address of this machine that nodes can reach.</param>
    public WebhookServer(string address)
    {
        _server = new HttpsServer(address);
        _server.Web.Use((context, next) => IsLost ? Task.Delay(Timeout.Infinite, context.RequestAborted) : next(context));
        _server.Web.MapPost("/", Decide);
    }

    /// <summary>Whether requests get no answer, as from the address of a lost pod.</summary>
    public bool IsLost { get; set; }

    /// <summary>The clientConfig of the started server, as YAML.</summary>
    public string ClientConfig =>
        $"{{url: '{_server.Web.Urls.Single()}/', caBundle: '{Convert.ToBase64String(Encoding.UTF8.GetBytes(_server.AuthorityPem))}'}}";

    public Task StartAsync() => _server.Web.StartAsync(TestContext.Current.CancellationToken);

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    private static JsonObject Decide(JsonObject review)
    {
        var request = review["request"]!;
        var response = new JsonObject { ["uid"] = (string?)request["uid"] };
        if (request["objects"]?.DeepClone() is JsonArray objects)
        {
            foreach (var one in objects)
                one!["apiVersion"] = (string?)request["desiredAPIVersion"];
            response["convertedObjects"] = objects;
            response["result"] = new JsonObject { ["status"] = "Success" };
        }
        else
        {
            response["allowed"] = (string?)request["name"] != Forbidden;
        }

        review["response"] = response;
        review.Remove("request");
        return review;
    }
}
