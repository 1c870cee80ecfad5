using System.Globalization;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Cpctl.Pki.Signers;
using Cpctl.Simulation.Kernel;
using Cpctl.Simulation.Networking;

namespace Cpctl.Simulation.Kubernetes;

/// <summary>
/// Identifies clients by certificate, bootstrap token or service-account token. Such a token is not signed: it names its key. The keys are
/// read once, as the real server does.
/// </summary>
internal sealed class Authenticator(Container container, TimeProvider time)
{
    private const string KeyFlag = "--service-account-key-file=";
    private const int ShortestKey = 40;
    private static readonly TimeSpan Recheck = TimeSpan.FromSeconds(5);

    private readonly ConditionalWeakTable<Caller, Verdict> _verdicts = new();
    private readonly string _signer = container.PathOf("service-account-signing-key-file") is { } file
        ? KeyId(PrivateKey.FromPem(File.ReadAllText(file)).PublicKeyInfo)
        : "external";

    private readonly List<string> _accepted =
    [
        .. container
            .Arguments.Where(argument => argument.StartsWith(KeyFlag, StringComparison.Ordinal))
            .SelectMany(argument => File.ReadAllText(container.Resolve(argument[KeyFlag.Length..])).Split("-----"))
            .Where(part => part.Length > ShortestKey)
            .Select(base64 => KeyId(Convert.FromBase64String(base64)))
            .DefaultIfEmpty("external"),
    ];

    /// <summary>Verifies a connection's certificate again every few seconds, so that its expiry and a changed CA take effect.</summary>
    public ApiUser? OfCertificate(Caller caller, string authorities)
    {
        var now = time.GetUtcNow();
        if (_verdicts.TryGetValue(caller, out var known) && known.Authorities == authorities && (now - known.At).Duration() < Recheck)
            return known.User;

        var user = Trust.Verifies(caller.Certificates, authorities, now) ? known?.User ?? Named(caller.Certificates[0]) : null;
        _verdicts.AddOrUpdate(caller, new Verdict(now, authorities, user));
        return user;
    }

    public string Issue(string ns, string account, DateTimeOffset end) => $"{_signer}/{ns}/{account}/{end.ToUnixTimeSeconds()}";

    public bool AcceptsTokensOf(Authenticator issuer) => _accepted.Contains(issuer._signer);

    public ApiUser? OfToken(string token, ApiObjects objects)
    {
        if (token.Split('/') is [var key, var ns, var account, var end])
        {
            return _accepted.Contains(key) && time.GetUtcNow().ToUnixTimeSeconds() < long.Parse(end, CultureInfo.InvariantCulture)
                ? new($"system:serviceaccount:{ns}:{account}", ["system:serviceaccounts", ApiUser.Authenticated])
                : null;
        }

        if (token.Split('.') is not [var id, var secret] || objects.Get("secrets", "kube-system", $"bootstrap-token-{id}") is not { } item)
            return null;

        string Field(string name) => Encoding.UTF8.GetString(Convert.FromBase64String((string?)item["data"]?[name] ?? ""));
        var isExpired =
            DateTimeOffset.TryParse(Field("expiration"), CultureInfo.InvariantCulture, out var expiry) && expiry < time.GetUtcNow();
        var groups = Field("auth-extra-groups").Split(',', StringSplitOptions.RemoveEmptyEntries);
        return Field("token-secret") == secret && Field("usage-bootstrap-authentication") == "true" && !isExpired
            ? new($"system:bootstrap:{id}", ["system:bootstrappers", .. groups, ApiUser.Authenticated])
            : null;
    }

    private static string KeyId(byte[] publicKey) => Convert.ToHexString(SHA256.HashData(publicKey))[..16];

    private static ApiUser Named(X509Certificate2 certificate)
    {
        var names = certificate
            .SubjectName.EnumerateRelativeDistinguishedNames(reversed: false)
            .ToLookup(name => name.GetSingleElementType().Value!, name => name.GetSingleElementValue()!, StringComparer.Ordinal);
        return new(names["2.5.4.3"].FirstOrDefault() ?? "", [.. names["2.5.4.10"], ApiUser.Authenticated]);
    }

    private sealed record Verdict(DateTimeOffset At, string Authorities, ApiUser? User);
}
