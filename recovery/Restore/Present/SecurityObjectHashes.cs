using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Database;
using Cpctl.Etcd.Restoration;
using Cpctl.Recovery.Restore.Foreign;

namespace Cpctl.Recovery.Restore.Present;

/// <summary>The hashes of the objects in a backup or a running cluster that grant access, restrict it or start work.</summary>
internal sealed class SecurityObjectHashes
{
    public const string Jobs = WellKnownEtcdKeys.Root + "jobs/";
    public const string CronJobs = WellKnownEtcdKeys.Root + "cronjobs/";

    /// <summary>The number of etcd keys per range request. It is small, because a Secret can have 1 MiB.</summary>
    private const int Page = 50;

    /// <summary>The kinds that grant access. The restore plan reports such an object if the restore recreates or reverts it.</summary>
    public static IReadOnlyList<(string Folder, string Kind)> Grants { get; } =
    [
        (WellKnownEtcdKeys.ClusterRoleBindings, "ClusterRoleBindings"),
        (WellKnownEtcdKeys.Root + "rolebindings/", "RoleBindings"),
        (WellKnownEtcdKeys.ClusterRoles, "ClusterRoles"),
        (WellKnownEtcdKeys.Root + "roles/", "Roles"),
        (WellKnownEtcdKeys.Root + "serviceaccounts/", "ServiceAccounts"),
        (WellKnownEtcdKeys.Secrets, "Secrets"),
        (ObjectsKeptOnRestore.NodePools, "NodePools"),
    ];

    /// <summary>The kinds that restrict access. The restore plan also reports such an object if the restore deletes it.</summary>
    public static IReadOnlyList<(string Folder, string Kind)> Restrictions { get; } =
    [
        (WellKnownEtcdKeys.Root + "networkpolicies/", "NetworkPolicies"),
        (WellKnownEtcdKeys.Root + "validatingwebhookconfigurations/", "ValidatingWebhookConfigurations"),
        (WellKnownEtcdKeys.Root + "mutatingwebhookconfigurations/", "MutatingWebhookConfigurations"),
        (WellKnownEtcdKeys.Root + "validatingadmissionpolicies/", "ValidatingAdmissionPolicies"),
        (WellKnownEtcdKeys.Root + "validatingadmissionpolicybindings/", "ValidatingAdmissionPolicyBindings"),
    ];

    private static readonly string[] Folders =
    [
        WellKnownEtcdKeys.ControlPlane,
        Jobs,
        CronJobs,
        .. Grants.Concat(Restrictions).Select(kind => kind.Folder),
    ];

    /// <summary>ControlPlane/cluster as it is stored; null if it is missing.</summary>
    public JsonObject? ControlPlane { get; private set; }

    /// <summary>The hash of each object, by its etcd key. Completed Jobs are left out, because they never run again.</summary>
    public SortedDictionary<string, string> Hashes { get; } = new(StringComparer.Ordinal);

    /// <exception cref="InvalidDataException">The snapshot is damaged.</exception>
    /// <exception cref="IOException">The snapshot can't be read.</exception>
    public static SecurityObjectHashes Read(IByteSource snapshot, CancellationToken cancellationToken)
    {
        var objects = new SecurityObjectHashes();
        SnapshotKeyReader.Visit(snapshot, objects.Add, cancellationToken);
        return objects;
    }

    /// <returns>Null if etcd does not answer in time. A plan without the comparison is better than no restore.</returns>
    public static async Task<SecurityObjectHashes?> TryReadAsync(EtcdMemberClient etcd, CancellationToken cancellationToken)
    {
        var objects = new SecurityObjectHashes();
        try
        {
            await EtcdKeyValues.VisitAsync(
                etcd,
                Folders,
                Page,
                value => objects.Add(Encoding.UTF8.GetBytes(value.Key), value.Value.Span),
                cancellationToken
            );
            return objects;
        }
        catch (EtcdException)
        {
            return null;
        }
    }

    public void Add(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        if (WellKnownEtcdKeys.Is(key, WellKnownEtcdKeys.ControlPlane))
        {
            ControlPlane = StrictJson.Parse(value) as JsonObject;
            return;
        }

        foreach (var folder in Folders)
        {
            if (WellKnownEtcdKeys.IsBelow(key, folder) && !(folder == Jobs && IsComplete(value)))
                Hashes[Encoding.UTF8.GetString(key)] = Convert.ToBase64String(SHA256.HashData(value));
        }
    }

    /// <summary>Whether a stored Job has completed. A Job that can't be read, such as an encrypted one, counts as unfinished.</summary>
    private static bool IsComplete(ReadOnlySpan<byte> job)
    {
        try
        {
            return StoredObjectReader.Text(job, ObjectFields.JobCompletionTime) is not null;
        }
        catch (InvalidDataException)
        {
            return false;
        }
    }
}
