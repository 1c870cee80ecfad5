using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;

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
    private readonly HttpsServer _server;

    /// <param name="address">Of this machine, that nodes can reach.</param>
    public AccessServer(string address)
    {
        _server = new HttpsServer(address);
        _server.Web.MapGet("/{issuer}/.well-known/openid-configuration", Discovery);
        _server.Web.MapGet("/{issuer}/keys", Keys);
        _server.Web.MapPost("/authorize", Decide);
    }

    /// <summary>The server's address as https://HOST:PORT, available once it is started.</summary>
    public string Url { get; private set; } = "";

    public string AuthorityPem => _server.AuthorityPem;

    public async Task StartAsync()
    {
        await _server.Web.StartAsync(TestContext.Current.CancellationToken);
        Url = _server.Web.Urls.Single();
    }

    public Task StopAsync() => _server.Web.StopAsync(TestContext.Current.CancellationToken);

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
        await _server.DisposeAsync();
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
