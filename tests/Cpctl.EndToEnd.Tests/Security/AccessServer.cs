using System.Buffers.Text;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using Cpctl.Recovery.Tests.Destinations.S3;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Logging;

namespace Cpctl.EndToEnd.Tests.Security;

/// <summary>
/// A test server with the OpenID Connect issuers /people and /ci, each with its own key, and the authorization webhook /authorize, which
/// allows <see cref="Deployer"/> and denies everybody else.
/// </summary>
internal sealed class AccessServer : IAsyncDisposable
{
    public const string Deployer = "ci:deployer";

    private readonly Dictionary<string, RSA> _keys = new(StringComparer.Ordinal)
    {
        ["people"] = RSA.Create(2048),
        ["ci"] = RSA.Create(2048),
    };
    private readonly TestAuthority _authority;
    private readonly X509Certificate2 _certificate;
    private readonly WebApplication _web;

    /// <param name="address">Of this machine, that nodes can reach.</param>
    public AccessServer(string address)
    {
        _authority = new TestAuthority(address);
        _certificate = X509Certificate2.CreateFromPemFile(_authority.Certificate, _authority.Key);
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(server => server.Listen(IPAddress.Parse(address), 0, port => port.UseHttps(_certificate)));
        _web = builder.Build();
        _web.MapGet("/{issuer}/.well-known/openid-configuration", Discovery);
        _web.MapGet("/{issuer}/keys", Keys);
        _web.MapPost("/authorize", Decide);
    }

    /// <summary>The server's address as https://HOST:PORT, available once it is started.</summary>
    public string Url { get; private set; } = "";

    public string AuthorityPem => _authority.Pem;

    public async Task StartAsync()
    {
        await _web.StartAsync(TestContext.Current.CancellationToken);
        Url = _web.Urls.Single();
    }

    public Task StopAsync() => _web.StopAsync(TestContext.Current.CancellationToken);

    /// <summary>A token for the audience kubernetes that is valid for an hour.</summary>
    /// <param name="signer">The issuer whose key signs it, if that is another one.</param>
    public string Token(string issuer, JsonObject claims, string? signer = null)
    {
        claims["iss"] = $"{Url}/{issuer}";
        claims["aud"] = "kubernetes";
        claims["exp"] = TimeProvider.System.GetUtcNow().AddHours(1).ToUnixTimeSeconds();
        var signed = $"{Encode(new JsonObject { ["alg"] = "RS256" })}.{Encode(claims)}";
        var signature = _keys[signer ?? issuer]
            .SignData(Encoding.ASCII.GetBytes(signed), HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        return $"{signed}.{Base64Url.EncodeToString(signature)}";
    }

    public async ValueTask DisposeAsync()
    {
        await _web.DisposeAsync();
        _certificate.Dispose();
        _authority.Dispose();
        foreach (var key in _keys.Values)
            key.Dispose();
    }

    private static string Encode(JsonObject part) => Base64Url.EncodeToString(Encoding.UTF8.GetBytes(part.ToJsonString()));

    private static JsonObject Decide(JsonObject review)
    {
        var isAllowed = (string?)review["spec"]!["user"] == Deployer;
        review["status"] = new JsonObject { ["allowed"] = isAllowed, ["denied"] = !isAllowed };
        return review;
    }

    private JsonObject Discovery(string issuer) => new() { ["issuer"] = $"{Url}/{issuer}", ["jwks_uri"] = $"{Url}/{issuer}/keys" };

    private JsonObject Keys(string issuer)
    {
        var key = _keys[issuer].ExportParameters(includePrivateParameters: false);
        var published = new JsonObject
        {
            ["kty"] = "RSA",
            ["n"] = Base64Url.EncodeToString(key.Modulus),
            ["e"] = Base64Url.EncodeToString(key.Exponent),
        };
        return new JsonObject { ["keys"] = new JsonArray(published) };
    }
}
