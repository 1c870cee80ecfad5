using System.Text.Json;
using Cpctl.Agent.ClusterApi;
using Cpctl.Agent.Logging;
using Cpctl.Agent.State;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Registries;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Cpctl.NodeLocal.Registries;
using Cpctl.StaticPods.RevisionStorage;
using Microsoft.Extensions.Logging;

namespace Cpctl.Agent.Registries;

/// <summary>
/// Watches Secret cpctl-system/registry-credentials, so that a registry password can change without a login to any node. It passes new
/// credentials to the agent's main loop, which tests them. If the node already uses them, it restores their file when that is damaged.
/// </summary>
internal sealed class RegistryCredentialsWatch : IController
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private readonly Informer<Secret> _secrets;
    private readonly KubeletRegistryCredentials _credentials;
    private readonly AgentStateStore _memory;
    private readonly Action _changed;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private Secret? _pending;

    /// <param name="client">A client with the agent's identity.</param>
    /// <param name="changed">Called when the node's credentials file has changed, or new credentials wait for the main loop.</param>
    /// <param name="logger">Logs problems with the Secret.</param>
    public RegistryCredentialsWatch(
        IKubernetesClient client,
        KubeletRegistryCredentials credentials,
        AgentStateStore memory,
        Action changed,
        TimeProvider time,
        ILogger logger
    )
    {
        (_credentials, _memory, _changed, _time, _logger) = (credentials, memory, changed, time, logger);
        var watched = InformerOptions.Named(RegistryCredentialsSecret.Name) with { Namespace = RevisionSecret.Namespace };
        _secrets = new Informer<Secret>(client, ResourceTypes.Secrets, watched, time, logger);
        _secrets.Subscribe(change =>
        {
            lock (_gate)
                Apply(change.Type == WatchEventType.Deleted ? null : change.Object);
        });
    }

    public string Name => RegistryCredentialsSecret.Name;

    public Task RunAsync(CancellationToken cancellationToken) =>
        Task.WhenAll(
            _secrets.RunAsync(cancellationToken),
            new PeriodicLoop(Name, _time).RunAsync(_ => Retry(), RetryInterval, cancellationToken)
        );

    /// <summary>Applies the Secret's content. An invalid or missing Secret leaves the node's credentials unchanged.</summary>
    internal void Apply(Secret? secret)
    {
        var version = secret?.Metadata.ResourceVersion;
        var isTaken = version == _memory.State.CredentialsVersion;
        DockerConfigCredentials? file = null;
        try
        {
            file = secret is null ? null : RegistryCredentialsSecret.Read(secret);
            if (isTaken && file is not null && _credentials.Add(file))
            {
                AgentLog.RegistryCredentialsTakenUp(_logger);
                _changed();
            }

            _pending = null;
        }
        catch (Exception e) when (e is JsonException or InvalidDataException or IOException or UnauthorizedAccessException)
        {
            if (secret != _pending)
                AgentLog.RegistryCredentialsRefused(_logger, e.Message);
            TrackedWorkAttempt.Fail(e);
            _pending = secret;
        }

        if (_memory.PendingCredentials is { } offered && offered.Version == version)
            return;
        _memory.PendingCredentials = new(version, file);
        if (!isTaken)
            _changed();
    }

    /// <summary>Applies the Secret again, after a failure or because the node's file may have been damaged.</summary>
    private void Retry()
    {
        lock (_gate)
        {
            if (_secrets.HasSynced)
                Apply(_secrets.Get(RevisionSecret.Namespace, RegistryCredentialsSecret.Name));
        }
    }
}
