using System.Net;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal.Cri;

namespace Cpctl.Updates.Releases.Oci;

/// <summary>Logs in to one repository, with the password or with a token from the service that the registry names.</summary>
/// <param name="repository">Its path in the registry.</param>
/// <param name="credentials">Null for none: public registries give tokens to everybody.</param>
internal sealed class RegistryLogin(ReleaseHttpClient remote, string repository, RegistryCredentials? credentials)
{
    private const int LargestAnswer = 1 << 20;

    private string? _refreshToken = credentials?.IdentityToken;

    /// <summary>The Authorization header for requests to the registry; null until a challenge is answered.</summary>
    public AuthenticationHeaderValue? Authorization { get; private set; }

    private AuthenticationHeaderValue? Password =>
        credentials switch
        {
            { Auth: { } both } => Header("Basic", both.Trim().PadRight((both.Trim().Length + 3) / 4 * 4, '=')),
            { Username: { } user, Password: { } password } => new(
                "Basic",
                Convert.ToBase64String(Encoding.UTF8.GetBytes($"{user}:{password}"))
            ),
            _ => null,
        };

    /// <param name="push">Whether to request the push scope even if the challenge does not list it.</param>
    /// <returns>False if there are no credentials with which to answer.</returns>
    public async Task<bool> AnswerAsync(IReadOnlyList<AuthChallenge> challenges, bool push, CancellationToken cancellationToken)
    {
        var bearer = challenges.FirstOrDefault(one => one.IsBearer && RealmOf(one) is not null);
        if (credentials?.RegistryToken is { } token)
            Authorization = Header("Bearer", token);
        else if (bearer is not null)
            Authorization = Header("Bearer", await TokenAsync(bearer, push, cancellationToken));
        else if (challenges.Any(one => one.IsBearer) && !challenges.Any(one => one.IsBasic))
            throw new UriFormatException("the registry names no token service that uses https");
        else
            Authorization = Password;
        return Authorization is not null;
    }

    private static AuthenticationHeaderValue? Header(string scheme, string secret) =>
        AuthenticationHeaderValue.TryParse($"{scheme} {secret.Trim()}", out var header) ? header : null;

    private static Uri? RealmOf(AuthChallenge bearer) =>
        Uri.TryCreate(bearer["realm"], UriKind.Absolute, out var realm) && realm.Scheme == Uri.UriSchemeHttps ? realm : null;

    private static string? Text(JsonObject? answer, string field) =>
        answer?[field] is JsonValue value && value.TryGetValue<string>(out var text) && text.Length > 0 ? text : null;

    /// <summary>
    /// The scopes to request a token for. The challenge's scopes keep their order, because some token services read only the first.
    /// </summary>
    private List<string> Scopes(AuthChallenge bearer, bool push)
    {
        var own = $"repository:{repository}:";
        var scopes = (bearer["scope"] ?? "").Split(' ', StringSplitOptions.RemoveEmptyEntries).ToList();
        if (!scopes.Exists(IsOwn))
            scopes.Add(own);
        string[] needed = push ? ["pull", "push"] : ["pull"];
        return scopes.ConvertAll(scope =>
            IsOwn(scope)
                ? own + string.Join(',', needed.Union(scope[own.Length..].Split(',', StringSplitOptions.RemoveEmptyEntries)))
                : scope
        );

        bool IsOwn(string scope) => scope.StartsWith(own, StringComparison.Ordinal);
    }

    private async Task<string> TokenAsync(AuthChallenge bearer, bool push, CancellationToken cancellationToken)
    {
        var (realm, scopes) = (RealmOf(bearer)!, Scopes(bearer, push));
        KeyValuePair<string, string>[] service = bearer["service"] is { } name ? [new("service", name)] : [];
        using var response = await ByRefreshTokenAsync() ?? await ByPasswordAsync();
        var answer = StrictJson.Parse(await ReleaseHttpClient.BodyAsync(response, LargestAnswer, cancellationToken)) as JsonObject;
        if (_refreshToken is not null)
            _refreshToken = Text(answer, "refresh_token") ?? _refreshToken;
        return Text(answer, "access_token")
            ?? Text(answer, "token")
            ?? throw new JsonException("the registry's token service gives no token");

        async Task<HttpResponseMessage?> ByRefreshTokenAsync()
        {
            if (_refreshToken is not { } refresh)
                return null;
            KeyValuePair<string, string>[] form =
            [
                .. service,
                new("scope", string.Join(' ', scopes)),
                new("grant_type", "refresh_token"),
                new("refresh_token", refresh),
                new("client_id", "cpctl"),
            ];
            var posted = await remote.SendAsync(
                realm,
                url =>
                    ReleaseHttpClient.IsSameServer(url, realm)
                        ? new(HttpMethod.Post, url) { Content = new FormUrlEncodedContent(form) }
                        : throw new UriFormatException($"the token service redirects the login to another server, {url.Authority}"),
                mayLeaveTls: false,
                cancellationToken
            );

            // Fall back to GET if the token service lacks OAuth. All of them support GET.
            var lacksOAuth =
                posted.StatusCode is HttpStatusCode.NotFound or HttpStatusCode.MethodNotAllowed
                || (Password is not null && posted.StatusCode is HttpStatusCode.BadRequest or HttpStatusCode.Unauthorized);
            if (!lacksOAuth)
                return posted;
            posted.Dispose();
            return null;
        }

        Task<HttpResponseMessage> ByPasswordAsync() =>
            remote.SendAsync(
                ReleaseHttpClient.WithQuery(realm, [.. service, .. scopes.Select(scope => KeyValuePair.Create("scope", scope))]),
                url =>
                    new(HttpMethod.Get, url) { Headers = { Authorization = ReleaseHttpClient.IsSameServer(url, realm) ? Password : null } },
                mayLeaveTls: false,
                cancellationToken
            );
    }
}
