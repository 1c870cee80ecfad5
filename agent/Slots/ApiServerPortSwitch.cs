using Cpctl.Agent.Failover;
using Cpctl.Agent.Nftables;
using Cpctl.Api.Contract.Configuration;
using Cpctl.NodeLocal;

namespace Cpctl.Agent.Slots;

/// <summary>
/// Redirects this node's API server port to one of two ports (slots), in cpctl's own nftables table. The kernel's rules are the only state,
/// so the agent, bootstrap and a user of nft all see the same. They are lost with the network namespace, that is at a reboot.
/// </summary>
public sealed class ApiServerPortSwitch : IApiServerPortSwitch
{
    public const int First = ComponentPorts.ApiServerFirstSlot;
    public const int Second = ComponentPorts.ApiServerSecondSlot;

    /// <summary>Serializes reading and writing the redirect. Otherwise <see cref="RenewAsync"/> could undo a concurrent change.</summary>
    private static readonly SemaphoreSlim Table = new(1, 1);

    /// <summary>
    /// How long an observed redirect is cached, because each read starts a process. It equals two polls of an idle agent, so an
    /// external change is always corrected within this time.
    /// </summary>
    private static readonly TimeSpan Remembered = TimeSpan.FromSeconds(10);

    /// <summary>The same for the absence of a redirect. It is shorter, because an installer may be about to add one.</summary>
    private static readonly TimeSpan AbsenceRemembered = TimeSpan.FromSeconds(3);

    private readonly NftCli _nft;
    private readonly Func<KubernetesServiceRoute?> _service;
    private readonly TimeProvider _time;
    private CachedPortRedirect? _last;

    /// <param name="paths">Where the node's settings are.</param>
    public ApiServerPortSwitch(NodePaths paths, TimeProvider time)
        : this(["nft"], () => KubernetesServiceRoute.TryRead(paths), time) { }

    internal ApiServerPortSwitch(IReadOnlyList<string> nft, Func<KubernetesServiceRoute?> service, TimeProvider time) =>
        (_nft, _service, _time) = (new NftCli(nft, time), service, time);

    /// <summary>Of the API server's two ports, 6444 and 6445, the one that is not <paramref name="slot"/>.</summary>
    public static int Other(int slot) => slot == First ? Second : First;

    public async Task<int?> CurrentAsync(CancellationToken cancellationToken) =>
        _last is { } last && _time.GetElapsedTime(last.At) < (last.Slot is null ? AbsenceRemembered : Remembered)
            ? last.Slot
            : await ReadSlotAsync(cancellationToken);

    public async Task<bool> RedirectAsync(int slot, CancellationToken cancellationToken)
    {
        if (slot is not (First or Second))
            throw new ArgumentOutOfRangeException(nameof(slot), slot, $"a slot is {First} or {Second}");

        return await LockedAsync(
            async () =>
            {
                if (await ReadSlotAsync(cancellationToken) == slot)
                    return false;

                await SwitchAsync(slot, cancellationToken);
                return true;
            },
            cancellationToken
        );
    }

    /// <summary>
    /// Redirects port 6443 to the API server on port <paramref name="slot"/>. An existing redirect is left unchanged, wherever it leads.
    /// </summary>
    /// <returns>False if a redirect existed.</returns>
    /// <exception cref="NftablesException">nft could not be run or refused.</exception>
    public Task<bool> RedirectIfNoneAsync(int slot, CancellationToken cancellationToken) =>
        LockedAsync(
            async () =>
            {
                if (await ReadSlotAsync(cancellationToken) is not null)
                    return false;

                await SwitchAsync(slot, cancellationToken);
                return true;
            },
            cancellationToken
        );

    /// <summary>
    /// Rewrites the nftables rules that redirect port 6443, keeping their target port. This also upgrades a table that an earlier release
    /// wrote with fewer rules. Does nothing without a redirect.
    /// </summary>
    /// <param name="leadsService">Whether to also send this node's connections to the kubernetes Service to the local API server; false
    /// leaves them to kube-proxy.</param>
    /// <returns>False without a redirect.</returns>
    /// <exception cref="NftablesException">nft could not be run or refused; the old redirect still holds.</exception>
    public Task<bool> RenewAsync(bool leadsService, CancellationToken cancellationToken) =>
        LockedAsync(
            async () =>
            {
                if (await ReadSlotAsync(cancellationToken) is not { } slot)
                    return false;

                await ApplyAsync(slot, await RewrittenAsync(cancellationToken), leadsService, cancellationToken);
                return true;
            },
            cancellationToken
        );

    /// <summary>
    /// Exempts loopback from the redirect, so that a second API server can start on port 6443 itself. Does nothing without a redirect.
    /// </summary>
    /// <exception cref="NftablesException">nft could not be run or refused.</exception>
    public async Task SpareLoopbackAsync(CancellationToken cancellationToken)
    {
        if (await ReadSlotAsync(cancellationToken) is not null)
            await _nft.ApplyAsync(NftScript.SpareLoopback(ComponentPorts.ApiServer), cancellationToken);
    }

    /// <summary>
    /// Removes the redirect, so that new connections reach whatever listens on port 6443. Established ones stay on the old server.
    /// </summary>
    /// <exception cref="NftablesException">nft could not be run or refused.</exception>
    public async Task EndRedirectAsync(CancellationToken cancellationToken)
    {
        if (await ReadSlotAsync(cancellationToken) is not null)
            await ApplyAsync(slot: null, await RewrittenAsync(cancellationToken), leadsService: false, cancellationToken);
    }

    public async Task RemoveAsync(CancellationToken cancellationToken)
    {
        await _nft.DeleteAsync(NftScript.Table, cancellationToken);
        _last = null;
        await _nft.DeleteAsync(EtcdFailoverNftScript.Table, cancellationToken);
    }

    private static async Task<bool> LockedAsync(Func<Task<bool>> changeAsync, CancellationToken cancellationToken)
    {
        await Table.WaitAsync(cancellationToken);
        try
        {
            return await changeAsync();
        }
        finally
        {
            Table.Release();
        }
    }

    /// <summary>
    /// Sends new connections to the API server on port <paramref name="slot"/> by <see cref="ApiPortRewriteRules"/>. Port rewriting is
    /// enabled only here, at a switch: enabling it for the active port would break connections that an earlier cpctl release redirected by
    /// NAT. Uses NAT instead if the kernel refuses the rewrite rules, as newer kernels do in a user namespace.
    /// </summary>
    private async Task SwitchAsync(int slot, CancellationToken cancellationToken)
    {
        int[] rewritten = [.. (await RewrittenAsync(cancellationToken)).Append(slot).Distinct()];
        try
        {
            await ApplyAsync(slot, rewritten, leadsService: true, cancellationToken);
        }
        catch (NftablesException e) when (rewritten.Length == 1 && e.Message.Contains("Could not process rule", StringComparison.Ordinal))
        {
            await ApplyAsync(slot, [], leadsService: true, cancellationToken);
        }
    }

    private async Task<IReadOnlyList<int>> RewrittenAsync(CancellationToken cancellationToken) =>
        ApiPortRewriteRules.ReadSlots(await _nft.ListAsync(NftScript.Table, cancellationToken));

    private async Task<int?> ReadSlotAsync(CancellationToken cancellationToken)
    {
        var listing = await _nft.ListAsync(NftScript.Table, cancellationToken);
        var slot = listing is null ? null : NftScript.ReadSlot(listing, ComponentPorts.ApiServer);
        _last = new CachedPortRedirect(slot, _time.GetTimestamp());
        return slot;
    }

    /// <summary>
    /// Writes the nftables rules that redirect port 6443, and clears the cached target port. The next read then asks the kernel, which
    /// matters because an API server may be stopped based on the answer.
    /// </summary>
    private async Task ApplyAsync(int? slot, IReadOnlyList<int> rewritten, bool leadsService, CancellationToken cancellationToken)
    {
        var service = _service();
        var route = leadsService || service is null ? service : service with { Service = null };
        await _nft.ApplyAsync(NftScript.Redirect(ComponentPorts.ApiServer, slot, route, rewritten), cancellationToken);
        _last = null;
    }

    private sealed record CachedPortRedirect(int? Slot, long At);
}
