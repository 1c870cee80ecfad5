using System.Collections.Concurrent;
using System.Text;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.KubeClient;
using Cpctl.Pki.Signers;
using Microsoft.Extensions.Logging;

namespace Cpctl.Pki.Rotation.Hooks;

/// <summary>
/// Finds and re-encrypts the objects that still use the old key during a rotation of the encryption-at-rest key. An object's key is read
/// from its value's prefix in etcd, never inferred from earlier writes. An empty patch makes the API server store the object again with the
/// active key, unless another write already did. The content is unchanged, so this also works for immutable objects.
/// </summary>
/// <param name="storage">Reads the raw values in etcd and provides the client that rewrites them.</param>
/// <param name="logger">Logs the counts.</param>
internal sealed partial class ReencryptionHooks(ReencryptionClients storage, TimeProvider time, ILogger logger) : IRotationHooks
{
    /// <summary>The API server's --request-timeout: requests in flight at its shutdown end within this time.</summary>
    internal static readonly TimeSpan LongestRequest = TimeSpan.FromSeconds(60);

    /// <summary>The interval between scans for encrypted values outside the known resources. Each scan reads all of etcd.</summary>
    private static readonly TimeSpan StrayScanInterval = TimeSpan.FromSeconds(30);

    /// <summary>The number of concurrent rewrites; far below an API server's limit, even with other clients.</summary>
    private const int Parallel = 4;

    /// <summary>The number of objects rewritten between two progress reports.</summary>
    private const int Page = 500;

    private const int MaxNamesListed = 3;

    /// <summary>The API server's error for each object that could not be re-encrypted, for the rotation's next status report.</summary>
    private readonly ConcurrentDictionary<EncryptedObject, string> _refusals = new();

    /// <summary>
    /// The retired encryption key that no object used at the last scan. Further scans for it are skipped until the old API servers, which
    /// could still write with that key, have exited.
    /// </summary>
    private string? _unused;

    public async Task<IReadOnlyList<RetiredKeyUse>> RemainingAsync(RotationContext context, CancellationToken cancellationToken)
    {
        // A node counts as switched to the new key once its new API server serves, but the old server still encrypts with the old key until
        // it exits. Compute the latest time of that exit. Before then, a scan that finds no object with the old key proves nothing.
        var delay = GoDuration.Parse(context.ControlPlane.Spec.ApiServer.ShutdownDelayDuration);
        var end = context.Rotation.MovedAt!.Value + delay + LongestRequest;
        var isEnding = time.GetUtcNow() < end;
        if (isEnding && _unused == context.KeyRing.Retired)
            return [UntilEnd(context, end)];
        var (total, old) = await CountAsync(context, cancellationToken);
        if (old.Count > 0)
        {
            var named = old.Count <= MaxNamesListed ? ": " + string.Join(", ", old.Select(one => Describe(context, one))) : "";
            return [new RetiredKeyUse(context.KeyRing.Retired!, $"{old.Count} of {total} {Noun(context)}{named}", CanBeReplaced: true)];
        }

        if (isEnding)
        {
            _unused = context.KeyRing.Retired;
            return [UntilEnd(context, end)];
        }

        if (await StrayAsync(context, cancellationToken) is { } stray)
        {
            return
            [
                new RetiredKeyUse(
                    context.KeyRing.Retired!,
                    $"{stray} in etcd, which belongs to no encrypted resource",
                    CanBeReplaced: false,
                    time.GetUtcNow() + StrayScanInterval
                ),
            ];
        }

        LogVerified(logger, total, context.KeyRing.Active);
        return [];
    }

    public async Task ReplaceAsync(RotationContext context, Func<string, Task> progress, CancellationToken cancellationToken)
    {
        var (_, old) = await CountAsync(context, cancellationToken);
        _refusals.Clear();
        for (var done = 0; done < old.Count; done += Page)
        {
            var page = old.Skip(done).Take(Page).ToList();
            await storage.AdministrateAsync(client => RewriteAsync(client, page, cancellationToken));
            if (old.Count > Page)
                await progress($"{done + page.Count} of {old.Count} {Noun(context)} have been stored again");
        }

        LogRewritten(logger, old.Count - _refusals.Count, context.KeyRing.Active, _refusals.Count);
    }

    private static RetiredKeyUse UntilEnd(RotationContext context, DateTimeOffset end)
    {
        var until = ReadableTime.TimeOfDay(end);
        return new(context.KeyRing.Retired!, $"API servers that are shutting down, until {until}", CanBeReplaced: false, end);
    }

    private async Task RewriteAsync(IKubernetesClient client, IReadOnlyList<EncryptedObject> page, CancellationToken cancellationToken)
    {
        var versions = new Dictionary<StoredResource, string?>();
        foreach (var resource in page.Select(one => one.Resource).Distinct())
            versions[resource] = await ServedVersionDiscovery.FindAsync(client, resource, cancellationToken);

        var options = new ParallelOptions { MaxDegreeOfParallelism = Parallel, CancellationToken = cancellationToken };
        await System.Threading.Tasks.Parallel.ForEachAsync(page, options, async (one, cancellationToken) =>
            await RewriteAsync(client, versions[one.Resource], one, cancellationToken)
        );
    }

    /// <summary>Rewrites one object unchanged. A deleted object needs no rewrite.</summary>
    private async ValueTask RewriteAsync(
        IKubernetesClient client,
        string? version,
        EncryptedObject one,
        CancellationToken cancellationToken
    )
    {
        if (version is null)
        {
            _refusals[one] = "the API server does not serve its resource";
            return;
        }

        try
        {
            var type = ResourceTypes.Any(one.Resource.Group, version, one.Resource.Plural, one.Namespace is not null);
            await client.MergePatchAsync(type, one.Namespace, one.Name, [], cancellationToken);
        }
        catch (KubernetesApiException e) when (!e.IsNotFound)
        {
            _refusals[one] = e.Message;
            LogRefused(logger, one.Resource.Name, one.Path, e.Message);
        }
        catch (KubernetesApiException)
        {
            // The object was deleted meanwhile and needs no rewrite.
        }
    }

    private async Task<(int Total, List<EncryptedObject> Old)> CountAsync(RotationContext context, CancellationToken cancellationToken)
    {
        var (root, active) = (EtcdPrefix.Of(context.ControlPlane.Spec), context.Signers.Encryption.Active);
        var own = Encoding.UTF8.GetBytes(EncryptionConfiguration.ValuePrefix(active));
        var encrypted = Encoding.UTF8.GetBytes(EncryptionConfiguration.EncryptedPrefix);
        var (total, isWhole, old) = (0, false, new List<EncryptedObject>());
        foreach (var resource in context.Signers.Encryption.Resources.Select(name => new StoredResource(name)))
        {
            var isEncrypted = active.Encrypts(resource.Name);
            var folder = resource.Folder(root, await IsCustomAsync(root, resource, cancellationToken));
            await foreach (var value in storage.Values.ReadAsync(folder, cancellationToken))
            {
                var one = new EncryptedObject(resource, value.Key[folder.Length..]);
                total++;
                isWhole |=
                    resource.Name == EncryptionKeys.Secrets
                    && one.Path == $"{WellKnownNames.SystemNamespace}/{WellKnownNames.SignersSecret}";
                if (isEncrypted ? !value.Value.Span.StartsWith(own) : value.Value.Span.StartsWith(encrypted))
                    old.Add(one);
            }
        }

        // Fail unless the scan saw cpctl's own signers Secret: with a wrong etcd prefix, it would seem that nothing uses the old key.
        return isWhole
            ? (total, old)
            : throw new InvalidDataException(
                $"etcd has no Secret {WellKnownNames.SignersSecret} under {root}: this is not where the API server stores Secrets"
            );
    }

    private async Task<bool> IsCustomAsync(string root, StoredResource resource, CancellationToken cancellationToken)
    {
        if (resource.Group.Length == 0)
            return false;
        var definition = resource.Definition(root);
        await foreach (var value in storage.Values.ReadAsync(definition, cancellationToken))
        {
            if (value.Key == definition)
                return true;
        }

        return false;
    }

    /// <summary>
    /// Scans all Kubernetes data in etcd for a value still encrypted with a retired key, and returns its etcd key; null if there is none. A
    /// Kubernetes release may store a resource under an unexpected path, and dropping the key would make such values unreadable. The scan
    /// is skipped if only Secrets are encrypted.
    /// </summary>
    private async Task<string?> StrayAsync(RotationContext context, CancellationToken cancellationToken)
    {
        if (context.Signers.Encryption.Resources.Count == 1)
            return null;
        byte[][] retired =
        [
            .. context.Signers.Encryption.Retired.Select(key => Encoding.UTF8.GetBytes(EncryptionConfiguration.ValuePrefix(key))),
        ];
        await foreach (var value in storage.Values.ReadAsync($"{EtcdPrefix.Of(context.ControlPlane.Spec)}/", cancellationToken))
        {
            if (Array.Exists(retired, prefix => value.Value.Span.StartsWith(prefix)))
                return value.Key;
        }

        return null;
    }

    private static string Noun(RotationContext context) => context.Signers.Encryption.Resources.Count == 1 ? "Secrets" : "objects";

    private string Describe(RotationContext context, EncryptedObject one)
    {
        var name = context.Signers.Encryption.Resources.Count == 1 ? one.Path : $"{one.Resource.Name} {one.Path}";
        return _refusals.TryGetValue(one, out var reason) ? $"{name} ({reason})" : name;
    }

    [LoggerMessage(2210, LogLevel.Information, "None of {Count} objects in etcd needs an older encryption key than {Key}.")]
    private static partial void LogVerified(ILogger logger, int count, string key);

    [LoggerMessage(2211, LogLevel.Information, "Stored {Count} objects again as {Key} encrypts them; {Refused} failed.")]
    private static partial void LogRewritten(ILogger logger, int count, string key, int refused);

    [LoggerMessage(2212, LogLevel.Warning, "{Resource} {Name} can't be stored again: {Reason}")]
    private static partial void LogRefused(ILogger logger, string resource, string name, string reason);

    /// <param name="Path">The object's etcd key without the resource's prefix: [NAMESPACE/]NAME.</param>
    private sealed record EncryptedObject(StoredResource Resource, string Path)
    {
        public string? Namespace => Path.Split('/') is [var ns, _] ? ns : null;

        public string Name => Path[(Path.IndexOf('/', StringComparison.Ordinal) + 1)..];
    }
}
