using Cpctl.Api.Contract;

namespace Cpctl.Workstation.Ssh;

/// <summary>Explains why ssh ended, from what ssh and sudo printed. Pure.</summary>
internal static class SshErrorTranslator
{
    public const string Booting = "the host is still booting";

    private const int QuotedLines = 3;

    /// <summary>What sudo and sudo-rs print when they need a password, but may not prompt for it.</summary>
    private static readonly string[] SudoPrompts =
    [
        "a password is required",
        "a terminal is required",
        "must have a tty",
        "interactive authentication is required",
    ];

    public static CpctlException NotConnected(string printed)
    {
        var (code, what, remedy) = printed switch
        {
            _ when Has("REMOTE HOST IDENTIFICATION HAS CHANGED") || Has("has changed and you have requested strict checking") => (
                ExitCode.Refused,
                "the host's key has changed",
                "If you reinstalled the machine, remove its old key with `ssh-keygen -R ADDRESS` and check the new one. "
                    + "If not, another machine answers at this address."
            ),
            _ when Has("Host key verification failed") => (
                ExitCode.Refused,
                "the host's key is not known",
                "Connect once with ssh and check the key's fingerprint, or add --accept-new-host-keys."
            ),
            _ when Has("Could not resolve hostname") => (
                ExitCode.Unreachable,
                "the host can't be reached",
                "Check its name, and run the same command again. A port belongs in ssh's configuration, or in the file's `port`."
            ),
            _ when Has("System is booting up") => (ExitCode.Unreachable, Booting, "Wait a minute, and run the same command again."),
            _ when Array.Exists(SudoPrompts, Has) => (
                ExitCode.Refused,
                "sudo asks for a password or a terminal",
                "Give the user the rule `USER ALL=(ALL) NOPASSWD: ALL` in /etc/sudoers.d, without requiretty, or connect as root."
            ),
            _ when Has("sudo") => (
                ExitCode.Refused,
                "the user can't become root",
                "Install sudo and allow the user to run it, or connect as root."
            ),
            _ when Has("Permission denied") => (
                ExitCode.Refused,
                "the host refuses the login",
                "Check the user, and load your key into ssh-agent: cpctl does not ask for passwords or passphrases."
            ),
            _ => (
                ExitCode.Unreachable,
                "the host can't be reached",
                "Make sure that `ssh ADDRESS true` works, and run the same command again."
            ),
        };
        return new(code, what, Quote(printed), remedy);

        bool Has(string text) => printed.Contains(text, StringComparison.Ordinal);
    }

    public static CpctlException Dropped(string printed) =>
        new(ExitCode.Unreachable, "the connection dropped", Quote(printed), "Run the same command again: it continues where it stopped.");

    /// <summary>Quotes only the last lines of ssh's output, because the host's login banner comes first.</summary>
    private static string Quote(string printed) =>
        printed.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries) is { Length: > 0 } lines
            ? string.Join('\n', lines.TakeLast(QuotedLines))
            : "ssh ended without a message";
}
