using System.Security.Cryptography;
using System.Text.RegularExpressions;
using Cpctl.Api.Contract.Text;

namespace Cpctl.Pki.Joining;

/// <summary>A bootstrap token, id.secret. The id is public; only <see cref="Value"/> reveals the secret.</summary>
public sealed partial class BootstrapToken
{
    private const string Alphabet = "abcdefghijklmnopqrstuvwxyz0123456789";

    private BootstrapToken(string id, string secret) => (Id, Secret) = (id, secret);

    public string Id { get; }

    internal string Secret { get; }

    /// <summary>The full token, id.secret, as the user passes it to a joining node.</summary>
    public string Value => $"{Id}.{Secret}";

    public static BootstrapToken Generate() =>
        new(RandomNumberGenerator.GetString(Alphabet, 6), RandomNumberGenerator.GetString(Alphabet, 16));

    /// <returns>The parsed token; null if the text is not in the token format.</returns>
    public static BootstrapToken? TryParse(string text) =>
        Form().Match(text.Trim()) is { Success: true } match
            ? new BootstrapToken(match.Groups["id"].Value, match.Groups["secret"].Value)
            : null;

    public override string ToString() => $"{Id}.****************";

    [GeneratedRegex(@"\A(?<id>[a-z0-9]{6})\.(?<secret>[a-z0-9]{16})\z", RegexOptions.ExplicitCapture, RegexTimeout.Milliseconds)]
    private static partial Regex Form();
}
