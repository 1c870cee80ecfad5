using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using Cpctl.Recovery.Tests.Destinations.S3;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Logging;

namespace Cpctl.EndToEnd.Tests.Recovery;

/// <summary>
/// An admission webhook that denies objects named <see cref="Forbidden"/>, and allows all others. It also converts custom resources,
/// by changing only their apiVersion.
/// </summary>
internal sealed class WebhookServer : IAsyncDisposable
{
    public const string Forbidden = "forbidden";

    private readonly TestAuthority _authority;
    private readonly X509Certificate2 _certificate;
    private readonly WebApplication _web;

    /// <param name="address">An address of this machine that nodes can reach.</param>
    public WebhookServer(string address)
    {
        _authority = new TestAuthority(address);
        _certificate = X509Certificate2.CreateFromPemFile(_authority.Certificate, _authority.Key);
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(server => server.Listen(IPAddress.Parse(address), 0, port => port.UseHttps(_certificate)));
        _web = builder.Build();
        _web.Use((context, next) => IsLost ? Task.Delay(Timeout.Infinite, context.RequestAborted) : next(context));
        _web.MapPost("/", Decide);
    }

    /// <summary>Whether requests get no answer, as from the address of a lost pod.</summary>
    public bool IsLost { get; set; }

    /// <summary>The clientConfig of the started server, as YAML.</summary>
    public string ClientConfig =>
        $"{{url: '{_web.Urls.Single()}/', caBundle: '{Convert.ToBase64String(Encoding.UTF8.GetBytes(_authority.Pem))}'}}";

    public Task StartAsync() => _web.StartAsync(TestContext.Current.CancellationToken);

    public async ValueTask DisposeAsync()
    {
        await _web.DisposeAsync();
        _certificate.Dispose();
        _authority.Dispose();
    }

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
