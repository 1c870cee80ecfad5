using System.CommandLine;
using System.CommandLine.Parsing;
using Cpctl.Cli.Options;
using Cpctl.Recovery.Restore.Foreign;

namespace Cpctl.Cli.Restore;

/// <summary>The options of <c>cpctl restore</c> for an etcd snapshot of a cluster that cpctl did not create.</summary>
internal sealed class KubeadmImportOptions
{
    private readonly Option<string?> _pki;
    private readonly Option<string?> _config;
    private readonly Option<string?> _encryption;

    public KubeadmImportOptions(Command command)
    {
        _pki = command.AddText(
            "--pki",
            "DIRECTORY",
            "For an etcd snapshot: PKI directory of the old cluster in kubeadm's layout: "
                + "ca.crt and ca.key, etcd/ca.*, front-proxy-ca.*, sa.key and sa.pub."
        );
        _config = command.AddText("--config", "FILE", "With --pki: file with a ControlPlane object that matches the old cluster.", "-c");
        _encryption = command.AddText(
            "--encryption-config",
            "FILE",
            "With --pki: EncryptionConfiguration of the old cluster, if its Secrets are encrypted."
        );
        command.Validators.Add(parsed =>
        {
            var (pki, config) = (parsed.GetValue(_pki), parsed.GetValue(_config));
            if (pki is null && (config ?? parsed.GetValue(_encryption)) is not null)
                parsed.AddError("--config and --encryption-config require --pki; a bundle contains its own.");
            else if (pki is not null && config is null)
                parsed.AddError("--pki requires --config: a snapshot does not contain the configuration of its cluster.");
        });
    }

    public bool AreGiven(CommandResult parsed) => parsed.GetValue(_pki) is not null;

    /// <returns>The options' values; null without --pki, which means that a cpctl backup is restored.</returns>
    public ExternalClusterRestoreArguments? Read(ParseResult parsed) =>
        parsed.GetValue(_pki) is { } pki && parsed.GetValue(_config) is { } config
            ? new ExternalClusterRestoreArguments(pki, config, parsed.GetValue(_encryption))
            : null;
}
