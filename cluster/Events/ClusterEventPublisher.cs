using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Cpctl.StaticPods.RevisionStorage;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.Cluster.Events;

/// <summary>
/// Publishes the leading operator's decisions as Events of the ControlPlane. The publisher only observes: controllers do not depend on it,
/// and never wait for an Event to be written.
/// </summary>
public sealed class ClusterEventPublisher : IController
{
    private readonly Informer<ControlPlane> _controlPlanes;
    private readonly RevisionStore _revisions;
    private readonly RolloutDecisionStore _progress;
    private readonly EventQueue _events;
    private RolloutStep? _lastStep;
    private long _lastRevision;
    private volatile bool _leads;

    public ClusterEventPublisher(
        Informer<ControlPlane> controlPlanes,
        Informer<Secret> secrets,
        RevisionStore revisions,
        RolloutDecisionStore progress,
        EventQueue events
    )
    {
        _controlPlanes = controlPlanes;
        _revisions = revisions;
        _progress = progress;
        _events = events;
        controlPlanes.Subscribe(change => Conditions(change.Previous, change.Object));
        secrets.Subscribe(change =>
        {
            if (change.Type == WatchEventType.Added && RevisionSecret.NumberOf(change.Object) is { } number)
                OnRevisionCreated(number);
        });
        progress.Subscribe(OnRolloutDecision);
    }

    public static ControllerAccessDeclaration Declaration { get; } = new("events", Reads: ["ControlPlane", "Secret"], Writes: []);

    public string Name => Declaration.Name;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        // Forget the last rollout step that this process saw: decisions made since then were reported by another leading operator.
        _lastStep = null;
        _leads = true;
        try
        {
            await _events.RunAsync(cancellationToken);
        }
        finally
        {
            _leads = false;
        }
    }

    private void OnRolloutDecision()
    {
        var (before, after) = (_lastStep, _progress.Step);
        _lastStep = after;
        if (after is not null)
            Publish(RolloutEventBuilder.Of(before, after));
    }

    private void OnRevisionCreated(long number)
    {
        if (number <= _lastRevision)
            return;

        var previous = _lastRevision;
        _lastRevision = number;
        if (!_leads)
            return;

        Publish([EventContent.Normal(EventReasons.RevisionMade, $"created revision {number}, which changes {Changed(number)}")]);
        if (_lastStep is RolloutStep.SetNodeTargetRevision or RolloutStep.Wait or RolloutStep.Paused)
        {
            Publish([
                EventContent.Normal(
                    EventReasons.RolloutSuperseded,
                    $"revision {number} replaces revision {previous}, which had not reached every node"
                ),
            ]);
        }
    }

    private string Changed(long number)
    {
        try
        {
            return _revisions.Find(number) is { } revision ? string.Join(", ", revision.Changed) : "nothing";
        }
        catch (InvalidDataException e)
        {
            return $"unreadable content: {e.Message}";
        }
    }

    private void Conditions(ControlPlane? before, ControlPlane after)
    {
        if (before is not null)
            Publish(ConditionEventBuilder.Of(before.Status?.Conditions ?? [], after.Status?.Conditions ?? []));
    }

    private void Publish(IEnumerable<EventContent> reportProgress)
    {
        if (!_leads || _controlPlanes.List() is not [var controlPlane, ..])
            return;

        foreach (var one in reportProgress)
            _events.Enqueue(controlPlane, one.Severity, one.Reason, one.Message);
    }
}
