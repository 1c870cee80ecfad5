using Cpctl.Agent.Slots;

namespace Cpctl.Agent.Worker;

/// <summary>A worker has no API server and needs no redirect.</summary>
internal sealed class NoSlots : IApiServerSlots
{
    public Task<int?> CurrentAsync(CancellationToken cancellationToken) => Task.FromResult<int?>(null);

    public Task<bool> RedirectAsync(int slot, CancellationToken cancellationToken) =>
        throw new InvalidOperationException("a worker's revision has no API server");

    public Task RemoveAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
