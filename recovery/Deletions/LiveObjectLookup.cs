using Cpctl.Api.Contract;
using Cpctl.KubeClient;
using Cpctl.Recovery.Objects;

namespace Cpctl.Recovery.Deletions;

/// <summary>Looks up, in the running cluster, objects whose kinds are named as in etcd's keys.</summary>
internal sealed class LiveObjectLookup(ObjectReader reader, TimeProvider time)
{
    /// <summary>How long a deletion may take to end. Pods have 30 s to stop by default.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(90);

    /// <summary>Returns the <see cref="ObjectKind.Id"/> of a resource. etcd's keys omit the group of most built-in kinds.</summary>
    public string IdOf(string type) => reader.Kinds.FirstOrDefault(kind => kind.Names.Stored == type)?.Id ?? type;

    /// <returns>Null if the object is gone or is being deleted.</returns>
    public async Task<string?> UidAsync(ObjectName name, CancellationToken cancellationToken) =>
        await GetAsync(name, cancellationToken) is { IsBeingDeleted: false } found ? found.Text("metadata", "uid") : null;

    /// <summary>Waits while the object, its namespace or its CRD is being deleted, as the object can't be recreated until then.</summary>
    /// <exception cref="CpctlException">Exit code 3: the deletion does not end in time.</exception>
    public async Task WaitUntilDeletedAsync(ObjectName target, Action<string> note, CancellationToken cancellationToken)
    {
        var start = time.GetTimestamp();
        var ns = new ObjectName(ObjectKind.Namespaces, null, target.Namespace ?? "");
        ObjectName[] names = [ns, new(ObjectKind.Definitions, null, target.Kind), target];
        foreach (var name in names.Where(one => one.Name.Length > 0))
        {
            for (var round = 0; await GetAsync(name, cancellationToken) is { IsBeingDeleted: true } held; round++)
            {
                if (round == 0)
                    note($"waiting until Kubernetes has finished deleting {name}");
                if (time.GetElapsedTime(start) > Timeout)
                    throw StillDeleting(held);
                await Task.Delay(TimeSpan.FromMilliseconds(500), time, cancellationToken);
            }
        }
    }

    /// <summary>Builds the error that says what blocks an object's deletion: finalizers, and conditions that list what remains.</summary>
    internal static CpctlException StillDeleting(ApiObject held)
    {
        var reasons = ObjectJson
            .Items(ObjectJson.At(held.Json, "status", "conditions"))
            .Where(one => (string?)one["status"] == "True" && (held.Kind.Id == ObjectKind.Namespaces || $"{one["type"]}" == "Terminating"))
            .Select(one => $"{one["message"]}")
            .Concat(ObjectJson.Texts(held.Metadata["finalizers"]).Select(finalizer => $"it has the finalizer {finalizer}"));
        return new(
            ExitCode.Refused,
            $"{held.Name} is still being deleted",
            string.Join("; ", reasons.DefaultIfEmpty("its grace period has not ended")),
            "Kubernetes can't cancel a deletion. Let it end, or remove what holds it, and repeat the command."
        );
    }

    private Task<ApiObject?> GetAsync(ObjectName name, CancellationToken cancellationToken) =>
        ApiErrorTranslator.ExplainAsync(() => reader.TryGetAsync(name with { Kind = IdOf(name.Kind) }, cancellationToken));
}
