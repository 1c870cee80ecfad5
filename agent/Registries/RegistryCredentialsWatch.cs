using System.Text.Json;
using Cpctl.Agent.ClusterApi;
using Cpctl.Agent.Logging;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Kubernetes;
using Cpctl.Api.Kubernetes.Runtime;
using Cpctl.Api.Node.Registries;
using Cpctl.Cluster.Registries;
using Cpctl.StaticPods.RevisionStorage;
using Microsoft.Extensions.Logging;

namespace Cpctl.Agent.Registries;

/// <summary>
/// Puts the credentials of Secret cpctl-system/registry-credentials onto this node, so that nobody has to log in to change a password.
/// </summary>
internal sealed class RegistryCredentialsWatch : IController
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private readonly Informer<Secret> _secrets;
    private readonly KubeletCredentials _credentials;
    private readonly Action _changed;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private Secret? _pending;

    /// <param name="client">A client with the agent's identity.</param>
    /// <param name="changed">Called when the node's credentials have changed.</param>
    /// <param name="logger">Logs problems with the Secret.</param>
    public RegistryCredentialsWatch(
        IKubernetesClient client,
        KubeletCredentials credentials,
        Action changed,
        TimeProvider time,
        ILogger logger
    )
    {
        (_credentials, _changed, _time, _logger) = (credentials, changed, time, logger);
        var watched = WatchedObject.Named(RegistryCredentialsSecret.Name) with { Namespace = RevisionSecret.Namespace };
        _secrets = new Informer<Secret>(client, ResourceTypes.Secrets, watched, time, logger);
        _secrets.Subscribe(change =>
        {
            lock (_gate)
                _pending = change.Type == WatchEventType.Deleted || Apply(change.Object) ? null : change.Object;
        });
    }

    public string Name => RegistryCredentialsSecret.Name;

    public Task RunAsync(CancellationToken cancellationToken) =>
        Task.WhenAll(
            _secrets.RunAsync(cancellationToken),
            new PeriodicLoop(Name, _time).RunAsync(_ => Retry(), RetryInterval, cancellationToken)
        );

    /// <summary>Applies the Secret. An invalid Secret leaves the node's credentials unchanged.</summary>
    /// <returns>Whether the node has the Secret's credentials now.</returns>
    internal bool Apply(Secret secret)
    {
        try
        {
            if (!_credentials.Add(RegistryCredentialsSecret.Read(secret)))
                return true;
            AgentLog.RegistryCredentialsTakenUp(_logger);
            _changed();
            return true;
        }
        catch (Exception e) when (e is JsonException or InvalidDataException or IOException or UnauthorizedAccessException)
        {
            if (secret != _pending)
                AgentLog.RegistryCredentialsRefused(_logger, e.Message);
            Attempt.Fail(e);
            return false;
        }
    }

    /// <summary>Applies the Secret again, after a failure or because the node's file may have been damaged.</summary>
    private void Retry()
    {
        lock (_gate)
        {
            var secret = _secrets.Get(RevisionSecret.Namespace, RegistryCredentialsSecret.Name);
            _pending = secret is null || Apply(secret) ? null : secret;
        }
    }
}
