using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.Api.Node.Cri;

namespace Cpctl.StaticPods.Updates.Releases.Oci;

/// <summary>Answers a registry's challenge: with the password, or with a token from the service that it names.</summary>
/// <param name="remote">Sends requests.</param>
/// <param name="credentials">Null for none: public registries give tokens to everybody.</param>
internal sealed partial class RegistryLogin(RemoteAccess remote, RegistryCredentials? credentials)
{
    private const int LargestAnswer = 1 << 20;

    private AuthenticationHeaderValue? Password =>
        credentials switch
        {
            { Username: { } user, Password: { } password } => new(
                "Basic",
                Convert.ToBase64String(Encoding.UTF8.GetBytes($"{user}:{password}"))
            ),
            { Auth: { } both } => Header("Basic", both),
            _ => null,
        };

    /// <returns>Null when there is nothing to answer with.</returns>
    public async Task<AuthenticationHeaderValue?> AnswerAsync(
        IEnumerable<AuthenticationHeaderValue> challenges,
        CancellationToken cancellationToken
    )
    {
        if (challenges.FirstOrDefault(one => one.Scheme.Equals("Bearer", StringComparison.OrdinalIgnoreCase)) is not { } bearer)
            return Password;
        return Header("Bearer", credentials?.RegistryToken ?? await TokenAsync(bearer.Parameter ?? "", cancellationToken));
    }

    private static AuthenticationHeaderValue? Header(string scheme, string secret) =>
        AuthenticationHeaderValue.TryParse($"{scheme} {secret.Trim()}", out var header) ? header : null;

    private async Task<string> TokenAsync(string challenge, CancellationToken cancellationToken)
    {
        var fields = Field()
            .Matches(challenge)
            .ToLookup(field => field.Groups["name"].Value, field => field.Groups["value"].Value, StringComparer.OrdinalIgnoreCase);
        if (!Uri.TryCreate(fields["realm"].FirstOrDefault(), UriKind.Absolute, out var realm) || realm.Scheme != Uri.UriSchemeHttps)
            throw new UriFormatException("the registry names no token service that uses https");
        List<KeyValuePair<string, string>> form =
        [
            .. fields["service"].Select(service => KeyValuePair.Create("service", service)),
            .. fields["scope"].SelectMany(scopes => scopes.Split(' ')).Select(scope => KeyValuePair.Create("scope", scope)),
        ];
        using var request = new HttpRequestMessage(HttpMethod.Get, realm);
        if (credentials?.IdentityToken is { } refresh)
        {
            request.Method = HttpMethod.Post;
            request.Content = new FormUrlEncodedContent([
                .. form,
                new("grant_type", "refresh_token"),
                new("refresh_token", refresh),
                new("client_id", "cpctl"),
            ]);
        }
        else
        {
            var query = string.Join('&', form.Select(field => $"{field.Key}={Uri.EscapeDataString(field.Value)}"));
            request.RequestUri = new Uri($"{realm.AbsoluteUri}{(realm.Query.Length > 0 ? '&' : '?')}{query}");
            request.Headers.Authorization = Password;
        }

        using var response = await remote.SendAsync(request, cancellationToken);
        var answer = StrictJson.Parse(await RemoteAccess.BodyAsync(response, LargestAnswer, cancellationToken)) as JsonObject;
        return (answer?["token"] ?? answer?["access_token"]) is JsonValue value && value.TryGetValue<string>(out var token)
            ? token
            : throw new JsonException("the registry's token service gives no token");
    }

    [GeneratedRegex("(?<name>[A-Za-z]+)=\"(?<value>[^\"]*)\"", RegexOptions.CultureInvariant, RegexTimeout.Milliseconds)]
    private static partial Regex Field();
}
