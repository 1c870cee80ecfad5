namespace Cpctl.Pki.Rotation.Hooks;

/// <summary>
/// The extra checks and actions that rotating one kind of key needs outside the control-plane nodes, such as waiting for workers or
/// re-encrypting Secrets. The defaults do nothing.
/// </summary>
internal interface IRotationHooks
{
    /// <summary>Reports which old and new keys are accepted and used by parties other than control-plane nodes, such as workers.</summary>
    Task<IReadOnlyList<NodeTrustState>> OthersAsync(RotationContext context, CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<NodeTrustState>>([]);

    /// <summary>
    /// Publishes data derived from the cluster's CAs and keys for parties that do not hold them, such as workers. Runs before the status
    /// reports the rotation step, so that readers of the status find the data. Idempotent.
    /// </summary>
    Task PublishAsync(RotationContext context, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>
    /// How long consumers that report no status need after all nodes accept the new key, and what they do meanwhile. The API servers'
    /// shutdown delay is added, because a replaced server takes requests for that long and does not know the key.
    /// </summary>
    (TimeSpan Length, string Reason) Settling => (TimeSpan.Zero, "replaced API servers drain");

    /// <summary>
    /// Lists what still depends on the retired key, such as tokens or encrypted objects. Called once every node signs or encrypts with the
    /// new key.
    /// </summary>
    Task<IReadOnlyList<RetiredKeyUse>> RemainingAsync(RotationContext context, CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<RetiredKeyUse>>([]);

    /// <summary>
    /// Re-signs or re-encrypts, where possible, the data that still depends on the retired key. Must be idempotent, because it can be
    /// interrupted at any point.
    /// </summary>
    /// <param name="context">The context of the preceding call to <see cref="RemainingAsync"/>.</param>
    /// <param name="progress">Receives occasional progress messages for the status.</param>
    /// <param name="cancellationToken">Interrupts the work; the next reconcile resumes it.</param>
    Task ReplaceAsync(RotationContext context, Func<string, Task> progress, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Cleans up after every node has dropped the old key, before the rotation is reported complete. Idempotent.</summary>
    Task FinishAsync(RotationContext context, CancellationToken cancellationToken) => Task.CompletedTask;
}
