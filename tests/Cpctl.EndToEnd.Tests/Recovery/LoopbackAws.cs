using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.RegularExpressions;
using System.Web;

namespace Cpctl.EndToEnd.Tests.Recovery;

/// <summary>
/// An empty bucket, STS, SSO and the metadata services of containers and instances, all on one loopback port. Each key that it issues says
/// how it was obtained.
/// </summary>
internal sealed partial class LoopbackAws : IDisposable
{
    private const string Expiration = "2099-01-01T00:00:00Z";

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);

    public LoopbackAws()
    {
        _listener.Start();
        Url = $"http://{_listener.LocalEndpoint}";
        _ = Task.Run(async () =>
        {
            while (true)
                _ = ServeAsync(await _listener.AcceptTcpClientAsync());
        });
    }

    public string Url { get; }

    /// <summary>The access key, region and session token of the last request for the bucket.</summary>
    public string? Listed { get; private set; }

    [GeneratedRegex("Credential=(?<key>[^/]+)/[0-9]+/(?<region>[^/]+)/", RegexOptions.NonBacktracking)]
    private static partial Regex Scope { get; }

    public void Dispose() => _listener.Dispose();

    private async Task ServeAsync(TcpClient client)
    {
        using var owned = client;
        var stream = client.GetStream();
        using var reader = new StreamReader(stream);
        var path = (await reader.ReadLineAsync())!.Split(' ')[1].Split('?')[0].TrimEnd('/');
        var headers = new WebHeaderCollection();
        while (await reader.ReadLineAsync() is { Length: > 0 } line)
            headers.Add(line);
        var body = new char[int.Parse(headers["Content-Length"] ?? "0", provider: null)];
        if (body.Length > 0)
            await reader.ReadBlockAsync(body);
        var (status, answer) = Answer(path, headers, new string(body));
        await stream.WriteAsync(
            Encoding.UTF8.GetBytes($"HTTP/1.1 {status} X\r\nConnection: close\r\nContent-Length: {answer.Length}\r\n\r\n{answer}")
        );
    }

    private (int Status, string Body) Answer(string path, WebHeaderCollection headers, string body)
    {
        var scope = Scope.Match(headers["Authorization"] ?? "").Groups;
        var form = HttpUtility.ParseQueryString(body);
        if (path == "/backups")
            Listed = $"{scope["key"]} {scope["region"]} {headers["X-Amz-Security-Token"]}".TrimEnd();
        return path switch
        {
            "/backups" => (200, "<ListBucketResult/>"),
            "/container" => (200, Json($"container-{headers["Authorization"]}")),
            "/latest/api/token" => (200, "metadata-token"),
            "/latest/meta-data/iam/security-credentials" => (200, "node"),
            "/latest/meta-data/iam/security-credentials/node" => (200, Json("instance")),
            "/latest/dynamic/instance-identity/document" => (200, """{"region": "ap-south-1"}"""),
            "/federation/credentials" => (200, SignedOn($"sso-{headers["x-amz-sso_bearer_token"]}")),
            _ when form["RoleArn"] is { } role && !role.EndsWith("/refused", StringComparison.Ordinal) => (
                200,
                Assumed(form["Action"]!, $"{role.Split('/')[^1]}-by-{form["WebIdentityToken"]}{scope["key"]}")
            ),
            _ => (403, "<ErrorResponse><Error><Code>AccessDenied</Code><Message>not trusted</Message></Error></ErrorResponse>"),
        };
    }

    private static string Json(string key) =>
        $$"""{"Code": "Success", "AccessKeyId": "{{key}}", "SecretAccessKey": "s", "Token": "t", "Expiration": "{{Expiration}}"}""";

    private static string SignedOn(string key) =>
        $$$"""{"roleCredentials":{"accessKeyId":"{{{key}}}","secretAccessKey":"s","sessionToken":"t","expiration":4070908800000}}""";

    private static string Assumed(string action, string key) =>
        $"<{action}Response><{action}Result><Credentials><AccessKeyId>{key}</AccessKeyId><SecretAccessKey>s</SecretAccessKey>"
        + $"<SessionToken>t</SessionToken><Expiration>{Expiration}</Expiration></Credentials></{action}Result></{action}Response>";
}
