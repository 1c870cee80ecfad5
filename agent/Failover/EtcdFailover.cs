using Cpctl.Agent.Logging;
using Cpctl.Agent.Nftables;
using Cpctl.Etcd.Client;
using Cpctl.KubeClient.Runtime;
using Cpctl.NodeLocal;
using Microsoft.Extensions.Logging;

namespace Cpctl.Agent.Failover;

/// <summary>
/// Redirects the API server to another node's etcd, with an nftables rule that sends loopback traffic to a relay in this process.
/// </summary>
public sealed class EtcdFailover : IEtcdFailover, IDisposable
{
    private static readonly TimeSpan RereadAfter = TimeSpan.FromSeconds(2);

    private readonly NodePaths _paths;
    private readonly NftCli _nft;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private EtcdRelay? _open;
    private EtcdRelay? _returning;
    private CancellationTokenSource? _renewing;
    private Task _renewal = Task.CompletedTask;
    private EtcdFailoverState? _found;
    private long? _closedAt;

    public EtcdFailover(NodePaths paths, TimeProvider time, ILogger logger)
        : this(paths, ["nft"], time, logger) { }

    internal EtcdFailover(NodePaths paths, IReadOnlyList<string> nft, TimeProvider time, ILogger logger) =>
        (_paths, _nft, _time, _logger) = (paths, new NftCli(nft, time), time, logger);

    public async Task<EtcdFailoverState> StateAsync(CancellationToken cancellationToken)
    {
        if (_open is not null)
            return EtcdFailoverState.Open;

        // While a first install's temporary etcd exists, a resumed installer may redirect the API server to it again. So cache a "no
        // redirect" result only for RereadAfter, which still avoids running nft in every iteration.
        var hasTemporary = File.Exists(_paths.BootstrapEtcdEndpointFile);
        if (_found is { } found && !hasTemporary)
            return found;
        if (hasTemporary && _closedAt is { } closed && _time.GetElapsedTime(closed) < RereadAfter)
            return EtcdFailoverState.Closed;

        var listing = await _nft.ListAsync(EtcdFailoverNftScript.Table, cancellationToken);
        var state = EtcdFailoverNftScript.Read(listing, hasTemporary);
        _found = hasTemporary ? null : state;
        _closedAt = listing is not null && state == EtcdFailoverState.Closed ? _time.GetTimestamp() : null;
        return state;
    }

    public async Task OpenAsync(IReadOnlyList<string> backends, CancellationToken cancellationToken)
    {
        if (_open is not null)
            return;

        var relay = EtcdRelay.Start([.. backends.Select(backend => new Uri(backend))], Tls(), _time);
        try
        {
            await _nft.ApplyAsync(EtcdFailoverNftScript.Open(relay.Port), cancellationToken);
        }
        catch
        {
            relay.Dispose();
            throw;
        }

        _open = relay;
        _found = null;
        _renewing = new CancellationTokenSource();
        _renewal = RenewAsync(relay.Port, _renewing.Token);
    }

    public async Task CloseAsync(CancellationToken cancellationToken)
    {
        var state = await StateAsync(cancellationToken);
        StopRenewing();

        // Wait for a running renewal of the nftables rule, which would otherwise recreate the rule.
        await _renewal;
        if (state == EtcdFailoverState.Temporary)
            await _nft.ApplyAsync(EtcdFailoverNftScript.CloseTemporary, cancellationToken);
        else if (state != EtcdFailoverState.Closed)
            await _nft.DeleteAsync(EtcdFailoverNftScript.Table, cancellationToken);
        _found = null;
        if (_open is { } relay)
        {
            (_open, _returning) = (null, relay);
            _ = relay.DrainAsync();
        }
    }

    /// <summary>
    /// Closes the etcd connections that are still relayed. The nftables redirect stays until the next agent removes it or it expires.
    /// </summary>
    public void Dispose()
    {
        StopRenewing();
        _open?.Dispose();
        _returning?.Dispose();
    }

    private EtcdRelayTls Tls() => new(Load(EtcdCredentialFiles.Member(_paths)), Load(EtcdCredentialFiles.Agent(_paths)));

    private static EtcdCredentials Load(EtcdCredentialFiles files) => EtcdCredentials.Load(files.Authority, files.Certificate, files.Key);

    private async Task RenewAsync(int port, CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(EtcdFailoverNftScript.Lifetime / 4, _time);
        try
        {
            while (await timer.WaitForNextTickAsync(cancellationToken))
                await _nft.ApplyAsync(EtcdFailoverNftScript.Open(port), CancellationToken.None);
        }
        catch (OperationCanceledException)
        {
            // The redirect to another node's etcd has ended, so renewals stop.
        }
        catch (NftablesException e)
        {
            // A failed renewal is not fatal: the nftables rule expires, and the API server returns to this node's etcd a little early.
            AgentLog.FailoverNotRenewed(_logger, e.Message);
            FailureTracker.Current?.Notice("keeping the API server on another node's etcd", e);
        }
    }

    private void StopRenewing()
    {
        _renewing?.Cancel();
        _renewing?.Dispose();
        _renewing = null;
    }
}
