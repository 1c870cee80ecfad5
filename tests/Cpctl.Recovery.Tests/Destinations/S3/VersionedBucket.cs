using System.Net;
using System.Net.Http.Headers;
using System.Web;
using Amazon.S3.Util;
using Cpctl.Recovery.Destinations.S3;

namespace Cpctl.Recovery.Tests.Destinations.S3;

/// <summary>A bucket with versioning and Object Lock as AWS documents them, without a network. Swift has no Object Lock.</summary>
internal sealed class VersionedBucket : HttpMessageHandler
{
    private readonly List<byte> _parts = [];
    private int _lastId;

    /// <summary>Oldest first. A delete marker has no content.</summary>
    public List<(string Key, string Id, byte[]? Content)> Versions { get; } = [];

    /// <summary>The keys whose versions can't be deleted.</summary>
    public HashSet<string> Locked { get; } = [];

    /// <summary>The permission that the credentials lack.</summary>
    public string? Denied { get; init; }

    /// <summary>Whether an object that is uploaded in one request is stored with its last byte changed.</summary>
    public bool CorruptsUploads { get; init; }

    public string ETag { get; init; } = "0123456789abcdef0123456789abcdef";

    public S3Destination Open() => S3Places.AnsweredBy(this);

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var key = request.RequestUri!.AbsolutePath["/backups/".Length..];
        var query = HttpUtility.ParseQueryString(request.RequestUri.Query);
        var action = query[null] ?? query.AllKeys.FirstOrDefault(name => name is "uploads" or "versions");
        var body = request.Content is null ? [] : await request.Content.ReadAsByteArrayAsync(cancellationToken);
        var response = (request.Method.Method, action) switch
        {
            ("GET", "uploads") => Xml("<ListMultipartUploadsResult/>"),
            ("GET", "versions") => ListVersions(query["prefix"]!, query["version-id-marker"]),
            ("GET", _) when key.Length == 0 => List(),
            ("GET", _) => new HttpResponseMessage { Content = new ByteArrayContent(Versions.Last(one => one.Key == key).Content!) },
            ("PUT", _) when !HasMd5(request, body) => Error(HttpStatusCode.BadRequest, "InvalidRequest", "Content-MD5 is required"),
            ("PUT", _) when query["partNumber"] is not null => AddPart(body),
            ("PUT", _) => Add(key, CorruptsUploads ? [.. body[..^1], (byte)~body[^1]] : body),
            ("POST", "uploads") => Xml("<InitiateMultipartUploadResult><UploadId>1</UploadId></InitiateMultipartUploadResult>"),
            ("POST", _) => Add(key, [.. _parts]),
            _ when query["uploadId"] is not null => Xml(""),
            _ => query["versionId"] is { } id ? Delete(key, id) : Add(key, null),
        };
        response.Headers.TryAddWithoutValidation("ETag", $"\"{ETag}\"");
        return response;
    }

    private static bool HasMd5(HttpRequestMessage request, byte[] body) =>
        Convert.ToBase64String(request.Content!.Headers.ContentMD5 ?? [])
        == AmazonS3Util.GenerateMD5ChecksumForStream(new MemoryStream(body));

    private HttpResponseMessage AddPart(byte[] body)
    {
        _parts.AddRange(body);
        return Xml("");
    }

    private HttpResponseMessage Add(string key, byte[]? content)
    {
        Versions.Add((key, $"v{++_lastId}", content));
        var response = Xml("<Result/>");
        if (content is null)
            response.Headers.Add("x-amz-delete-marker", "true");
        return response;
    }

    private HttpResponseMessage Delete(string key, string id)
    {
        if (Denied == "s3:DeleteObjectVersion")
            return Error(HttpStatusCode.Forbidden, "AccessDenied", "Access Denied");
        if (Locked.Contains(key))
            return Error(HttpStatusCode.Forbidden, "AccessDenied", "Access Denied because object protected by object lock.");
        Versions.RemoveAll(one => one.Key == key && one.Id == id);
        return Xml("");
    }

    private HttpResponseMessage List()
    {
        var entries = Versions
            .GroupBy(one => one.Key, (_, all) => all.Last())
            .Where(one => one.Content is not null)
            .Select(one => $"<Contents><Key>{one.Key}</Key><Size>{one.Content!.Length}</Size></Contents>");
        return Xml($"<ListBucketResult>{string.Concat(entries)}</ListBucketResult>");
    }

    /// <summary>Answers ListObjectVersions with one entry on each page.</summary>
    private HttpResponseMessage ListVersions(string prefix, string? after)
    {
        if (Denied == "s3:ListBucketVersions")
            return Error(HttpStatusCode.Forbidden, "AccessDenied", "Access Denied");
        var all = Versions
            .Where(one => one.Key.StartsWith(prefix, StringComparison.Ordinal))
            .Reverse()
            .OrderBy(one => one.Key, StringComparer.Ordinal)
            .ToList();
        if (all[(all.FindIndex(one => one.Id == after) + 1)..] is not [var (key, id, content), .. var rest])
            return Xml("<ListVersionsResult/>");
        var kind = content is null ? "DeleteMarker" : "Version";
        return Xml(
            $"<ListVersionsResult><IsTruncated>{rest.Count > 0}</IsTruncated><NextKeyMarker>{key}</NextKeyMarker>"
                + $"<NextVersionIdMarker>{id}</NextVersionIdMarker><{kind}><Key>{key}</Key><VersionId>{id}</VersionId></{kind}>"
                + "</ListVersionsResult>"
        );
    }

    private static HttpResponseMessage Error(HttpStatusCode status, string code, string message) =>
        Xml($"<Error><Code>{code}</Code><Message>{message}</Message></Error>", status);

    private static HttpResponseMessage Xml(string text, HttpStatusCode status = HttpStatusCode.OK) =>
        new(status) { Content = new StringContent(text, new MediaTypeHeaderValue("application/xml")) };
}
