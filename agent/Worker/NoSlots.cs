using Cpctl.Agent.Slots;

namespace Cpctl.Agent.Worker;

/// <summary>The port 6443 redirect of a worker, which does nothing because a worker has no API server.</summary>
internal sealed class NoSlots : IApiServerSlots
{
    public Task<int?> CurrentAsync(CancellationToken cancellationToken) => Task.FromResult<int?>(null);

    public Task<bool> RedirectAsync(int slot, CancellationToken cancellationToken) =>
        throw new InvalidOperationException("a worker's revision has no API server");

    public Task RemoveAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
