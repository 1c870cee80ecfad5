using Cpctl.Agent.Slots;
using Cpctl.Api.Contract.Checks;
using Cpctl.NodeLocal.Host;

namespace Cpctl.Bootstrap.Preflight.Checks;

/// <summary>Checks that nft is installed and can load the rules that redirect port 6443 to a ready API server.</summary>
internal static class NftCheck
{
    private const string Install = "Install the package nftables.";

    private static readonly Finding OnlyNat = Finding.Warning(
        "the kernel does not let nftables rewrite ports, as in an unprivileged container, so port 6443 is redirected by NAT",
        "Allow 6444 and 6445 wherever a firewall or network policy allows 6443. Limit 6443 outside this machine, because firewalld can't."
    );

    public static PreflightCheck Definition { get; } =
        new("nft", Severity.Error, "`nft` is installed, and the kernel accepts cpctl's rules (`nft --check`)", RunAsync)
        {
            AppliesTo = subject => !subject.IsWorker,
            IsForAdoption = true,
        };

    private static async Task<IReadOnlyList<Finding>> RunAsync(PreflightInput subject, PreflightMachine machine, CancellationToken token)
    {
        if (machine.Host.FindProgram("nft") is not { } nft)
            return [Finding.Error("nft is not installed: port 6443 can't be redirected to the API server", Install)];

        // With --check, nft sends the rules to the kernel and aborts the transaction. Only root may do that.
        if (!machine.Host.IsRoot)
            return [];
        if (await machine.Host.ErrorAsync(nft, ["--check", NftPreflightRuleset.Script], token) is not { } error)
            return await machine.Host.ErrorAsync(nft, ["--check", NftPreflightRuleset.RewriteScript], token) is null ? [] : [OnlyNat];
        var modules = new InstalledKernelModules(subject.Paths);
        var missing = modules.Missing(NftPreflightRuleset.Modules);
        return
        [
            Finding.Error(
                $"the nftables rules for port 6443 can't be loaded ({error.Split('\n')[0]}): "
                    + (
                        missing.Count > 0
                            ? $"these kernel modules are not installed: {string.Join(", ", missing)}"
                            : $"they need the kernel modules {string.Join(", ", NftPreflightRuleset.Modules)}"
                    ),
                $"{modules.Remedy} If the kernel was upgraded since the machine booted, reboot first."
            ),
        ];
    }
}
