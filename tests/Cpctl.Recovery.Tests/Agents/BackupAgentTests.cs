using Cpctl.Agent;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Kubernetes.Runtime;
using Cpctl.Api.Node;
using Cpctl.Bootstrap.Tests;
using Cpctl.Recovery.Agents;
using Cpctl.Recovery.Status;
using Cpctl.Recovery.Tests.Drills;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Recovery.Tests.Agents;

[Trait("Category", "Unit")]
public sealed class BackupAgentTests
{
    private readonly FakeKubernetes _api = new();
    private readonly FakeTimeProvider _time = new();

    [Fact]
    public async Task Restart_AfterTheRetentionFailed_ReportsItUntilAnotherNodeMakesABackup()
    {
        using var node = new TemporaryNode();
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        var failures = new FailureTracker(_time);
        FailureTracker.Current = failures;
        AddBackup("first", "cp1");
        await BackupStatusPatch.WriteAsync(_api, "first", BackupStatusPatch.NotPruned("AccessDenied"), seen: null, stop.Token);
        var identity = new NodeIdentity("cp1", "10.0.0.1", NodeRole.ControlPlane, Guid.Empty, "10.0.0.1:6443");
        using var agent = new BackupAgent(
            new AgentDutyContext(_api, identity, () => null),
            _ => true,
            node.Paths,
            TimeProvider.System,
            NullLoggerFactory.Instance,
            "0.1.0",
            new LeftContainers()
        );

        var running = agent.RunAsync(stop.Token);

        AdvanceUntil(() => failures.Lasting.Any(failure => failure is { IsNotice: true, Error: "AccessDenied" }));
        AddBackup("second", "cp2");
        AdvanceUntil(() => failures.Lasting.Count == 0);
        await stop.CancelAsync();
        await Task.WhenAny(running);
    }

    private void AdvanceUntil(Func<bool> holds)
    {
        Assert.True(SpinWait.SpinUntil(HoldsLater, TimeSpan.FromMinutes(1)));

        bool HoldsLater()
        {
            _time.Advance(TimeSpan.FromSeconds(1));
            return holds();
        }
    }

    private void AddBackup(string name, string node) =>
        _api.Put(
            ResourceTypes.EtcdBackups,
            new EtcdBackup
            {
                Metadata = new ObjectMeta { Name = name },
                Status = new EtcdBackupStatus
                {
                    Phase = BackupPhases.Succeeded,
                    Node = node,
                    File = name,
                    StartedAt = _time.GetUtcNow(),
                },
            }
        );
}
