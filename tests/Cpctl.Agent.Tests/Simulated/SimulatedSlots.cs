using Cpctl.Agent.Planning;
using Cpctl.Agent.Slots;
using Cpctl.Api.Contract.Configuration;

namespace Cpctl.Agent.Tests.Simulated;

/// <summary>Simulates the redirect of port 6443, and checks that it never leads to an unhealthy API server.</summary>
internal sealed class SimulatedSlots(SimulatedNode node) : IApiServerPortSwitch
{
    private int? _slot;
    private bool _wentWithTheMember;

    public int? Current => _slot;

    public void Set(int slot) => _slot = slot;

    public void Forget() => _slot = null;

    public Task<int?> CurrentAsync(CancellationToken cancellationToken) => Task.FromResult(_slot);

    public Task<bool> RedirectAsync(int slot, CancellationToken cancellationToken)
    {
        if (
            node.Pods.FirstOrDefault(pod => pod.Slot == slot && pod.IsRunning && !pod.IsStopping) is not { } pod
            || !node.IsHealthy(pod.Name)
        )
        {
            node.Violations.Add($"traffic was led to slot {slot}, where no API server is healthy");
        }

        var changed = _slot != slot;
        _slot = slot;
        return Task.FromResult(changed);
    }

    public Task RemoveAsync(CancellationToken cancellationToken)
    {
        _slot = null;
        return Task.CompletedTask;
    }

    /// <summary>Checks that the API server behind port 6443 keeps its manifest for as long as the node has an etcd member.</summary>
    public void Check(IReadOnlyList<ManifestFile> manifests)
    {
        if (_slot is not { } slot || manifests.Any(manifest => manifest.Component == ComponentNames.ApiServer && manifest.Slot == slot))
        {
            _wentWithTheMember = false;
            return;
        }

        _wentWithTheMember |= node.Etcd.IsGone;
        if (!_wentWithTheMember)
            node.Violations.Add($"the API server on slot {slot}, which has the port, was taken away");
    }
}
