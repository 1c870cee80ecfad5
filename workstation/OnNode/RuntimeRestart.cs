using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Status;
using Cpctl.Bootstrap.Members;
using Cpctl.Etcd.Membership;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Host;
using Cpctl.Recovery.Repair;

namespace Cpctl.Workstation.OnNode;

/// <summary>
/// Restarts a control-plane node's container runtime when no other operation disrupts the control plane. Containers keep running, but none
/// can start meanwhile, which could fail a rollout's step.
/// </summary>
/// <param name="report">Prints what the restart waits for.</param>
public sealed class RuntimeRestart(NodeServices services, Func<string, Task> report)
{
    /// <param name="script">Shell commands that change the runtime's settings and restart it. A refusal leaves both undone.</param>
    public async Task RunAsync(string unit, string script, CancellationToken cancellationToken)
    {
        using var etcd = NodeEtcdAccess.Open(services);
        var view = await etcd.ObserveAsync(cancellationToken);
        await new DisruptionLockRunner(new EtcdGateStore(etcd.Pool), view.ClientUrls, services.Time, report).RunAsync(
            new(NodeIdentity.TryLoad(services.Paths)!.Name, DisruptionKinds.RuntimeRestart, unit, StopsEtcd: false),
            async () =>
            {
                if (await services.Host.ErrorAsync("sh", ["-ec", script], cancellationToken) is { } why)
                    throw new CpctlException(ExitCode.Failed, $"{unit} did not restart", why, $"Read `journalctl -u {unit}` on the host.");
            },
            cancellationToken
        );
    }
}
