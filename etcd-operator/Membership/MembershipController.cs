using System.Threading.Channels;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Client;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Microsoft.Extensions.Logging;

namespace Cpctl.Etcd.Membership;

/// <summary>Reconciles etcd's member list with the nodes' requests, one step per fresh observation. Runs in the leading operator.</summary>
public sealed class MembershipController : IController
{
    /// <summary>The time limit of one membership round. It is long because a join first hashes every member's database.</summary>
    private static readonly TimeSpan RoundLimit = TimeSpan.FromMinutes(2);

    private readonly IKubernetesClient _client;
    private readonly EventRecorder _events;
    private readonly Informer<ControlPlane> _controlPlanes;
    private readonly Informer<ControlPlaneNode> _nodes;
    private readonly Func<ReleaseVersion?> _release;
    private readonly EtcdCredentialFiles _credentials;
    private readonly MembershipOptions _options;
    private readonly TimeProvider _time;
    private readonly ILogger<MembershipController> _logger;
    private readonly Channel<bool> _changed = Channel.CreateBounded<bool>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite }
    );

    /// <summary>Creates the controller. The caller runs the informers, even while this operator does not lead.</summary>
    /// <remarks><paramref name="release"/> returns the etcd release that every node should run; null while that is unknown.</remarks>
    public MembershipController(
        IKubernetesClient client,
        EventRecorder events,
        Informer<ControlPlane> controlPlanes,
        Informer<ControlPlaneNode> nodes,
        Func<ReleaseVersion?> release,
        EtcdCredentialFiles credentials,
        TimeProvider time,
        ILogger<MembershipController> logger,
        MembershipOptions? options = null
    )
    {
        _client = client;
        _events = events;
        _controlPlanes = controlPlanes;
        _nodes = nodes;
        _release = release;
        _credentials = credentials;
        _options = options ?? MembershipOptions.Default;
        _time = time;
        _logger = logger;

        // Wake the loop when a control-plane node changes; one pending wake-up is enough. Ignore workers: a round queries every member.
        nodes.Subscribe(change =>
        {
            if (change.Object.Spec.Role != NodeRoles.Worker)
                _changed.Writer.TryWrite(true);
        });
    }

    public static ControllerAccessDeclaration Declaration { get; } =
        new(
            "etcd-membership",
            Reads: ["ControlPlaneNode", "Secret", "CustomResourceDefinition"],
            Writes:
            [
                new(
                    ["ControlPlane"],
                    "cluster",
                    [
                        "status.etcd.clusterId",
                        "status.etcd.epoch",
                        "status.etcd.members",
                        "status.etcd.alarms",
                        "status.etcd.pending",
                        "status.etcd.setByHand",
                    ],
                    "etcd's members"
                ),
                new(["etcd key"], "cpctl.dev/proof-of-service", [], "a test write before a voter is removed"),
                MultiWriterDeclarations.Gate,
            ]
        );

    public string Name => Declaration.Name;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await _controlPlanes.WaitForSyncAsync(cancellationToken);
        await _nodes.WaitForSyncAsync(cancellationToken);
        using var pool = new EtcdClientPool(_credentials, MembershipRound.Timeouts);
        var round = new MembershipRound(_client, _events, pool, _options.Limits, _time, _logger);
        await new PeriodicLoop(Name, _time) { Limit = RoundLimit, Pause = PauseAsync }.RunAsync(RoundAsync, cancellationToken);

        async Task<TimeSpan> RoundAsync(CancellationToken token)
        {
            var outcome = await round.RunAsync(_controlPlanes.Get(null, ControlPlane.OnlyName), _nodes.List(), _release(), token);
            return outcome switch
            {
                MembershipReconcileResult.Changed => TimeSpan.Zero,
                MembershipReconcileResult.Pending => _options.Busy,
                MembershipReconcileResult.LearnerDelayed => new[] { round.LearnerDelay, _options.Busy }.Max(),
                _ => _options.Idle,
            };
        }
    }

    private async Task PauseAsync(TimeSpan time, CancellationToken cancellationToken)
    {
        using var woken = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        await Task.WhenAny(_changed.Reader.WaitToReadAsync(woken.Token).AsTask(), Task.Delay(time, _time, woken.Token));
        await woken.CancelAsync();
        _changed.Reader.TryRead(out _);
        cancellationToken.ThrowIfCancellationRequested();
    }
}
