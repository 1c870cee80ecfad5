using Cpctl.Agent.Slots;

namespace Cpctl.Bootstrap.Tests.Install;

/// <summary>A fake of the nftables redirect from port 6443 to an API server's own port.</summary>
internal sealed class FakeSlots : IApiServerPortSwitch
{
    public int? Slot { get; set; } = 6444;

    public Task<int?> CurrentAsync(CancellationToken cancellationToken) => Task.FromResult(Slot);

    public Task<bool> RedirectAsync(int slot, CancellationToken cancellationToken)
    {
        var changed = Slot != slot;
        Slot = slot;
        return Task.FromResult(changed);
    }

    public Task RemoveAsync(CancellationToken cancellationToken)
    {
        Slot = null;
        return Task.CompletedTask;
    }
}
