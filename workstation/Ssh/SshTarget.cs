using System.Globalization;
using Cpctl.Bootstrap.Install;

namespace Cpctl.Workstation.Ssh;

/// <summary>An ssh destination. A null user or port comes from the user's ssh configuration.</summary>
/// <param name="Address">A host name, an IP address, or an alias of ssh's configuration.</param>
public sealed record SshTarget(string Address, string? User = null, int? Port = null)
{
    /// <summary>
    /// Why this target is unsafe to pass to ssh; null if it is safe. ssh inserts the user and the host into shell commands of its
    /// configuration, such as ProxyCommand, and reads a leading dash as an option.
    /// </summary>
    public string? Problem =>
        $"{User}{Address}".Contains(',', StringComparison.Ordinal) ? "commas do not separate hosts: give each by itself"
        : !IsPlain(Address, ".-_:") ? "an address has only letters, digits and . - _ : and does not begin with a dash"
        : User is not null && !IsPlain(User, ".-_@") ? "a user has only letters, digits and . - _ @ and does not begin with a dash"
        : null;

    /// <summary>Parses [USER@]ADDRESS.</summary>
    public static SshTarget Parse(string text) => text.LastIndexOf('@') is >= 0 and var at ? new(text[(at + 1)..], text[..at]) : new(text);

    public override string ToString() => Port is null ? Address : $"{Address}:{Port}";

    private static bool IsPlain(string text, string signs) =>
        text is [not '-', ..] && text.All(letter => char.IsAsciiLetterOrDigit(letter) || signs.Contains(letter, StringComparison.Ordinal));
}

/// <param name="ConfigFile">A file in place of ~/.ssh/config; null for ssh's default.</param>
/// <param name="AcceptsNewKeys">Whether the key of a host that ssh does not know yet is accepted. A changed key never is.</param>
public sealed record SshOptions(string? ConfigFile = null, bool AcceptsNewKeys = false)
{
    internal string Program { get; init; } = "ssh";

    /// <summary>Builds ssh's arguments, up to the destination.</summary>
    internal IEnumerable<string> ArgumentsFor(SshTarget target) =>
        [
            .. ConfigFile is null ? Array.Empty<string>() : ["-F", ConfigFile],
            .. target.User is null ? Array.Empty<string>() : ["-l", target.User],
            .. target.Port is { } port ? ["-p", port.ToString(CultureInfo.InvariantCulture)] : Array.Empty<string>(),
            "-Tax",
            "-oBatchMode=yes",
            $"-oStrictHostKeyChecking={(AcceptsNewKeys ? "accept-new" : "yes")}",
            "-oConnectTimeout=10",
            "-oServerAliveInterval=5",
            "-oServerAliveCountMax=6",
            "-oClearAllForwardings=yes",
            "-oRemoteCommand=none",
            "--",
            target.Address,
        ];
}
