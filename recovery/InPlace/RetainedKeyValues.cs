using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Database;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Phases;
using Cpctl.Recovery.Restore;
using Cpctl.Recovery.Restore.Present;

namespace Cpctl.Recovery.InPlace;

/// <summary>
/// The current values of the etcd keys that an in-place restore does not roll back. They are read after all writers have stopped, and
/// written to the new etcd before any reader starts.
/// </summary>
/// <param name="Revision">The etcd revision at which the keys were read.</param>
internal sealed record RetainedKeyValues(long Revision, IReadOnlyDictionary<string, byte[]> Values)
{
    public static async Task<RetainedKeyValues> ReadAsync(EtcdMemberClient etcd, CancellationToken cancellationToken)
    {
        var stored = await EtcdKeyValues.ReadAsync(
            etcd,
            [.. RetainedEtcdKeys.Folders, .. ObjectsKeptOnRestore.Overlaid, WellKnownEtcdKeys.ControlPlane],
            cancellationToken
        );
        return new RetainedKeyValues(stored.Revision, stored.Values);
    }

    /// <exception cref="CpctlException">The file is damaged or missing.</exception>
    public static RetainedKeyValues Load(string path) =>
        ResumeSettingsFile.TryRead(path, json => new RetainedKeyValues(
            json["revision"]!.GetValue<long>(),
            json["values"]!
                .AsObject()
                .ToDictionary(
                    value => value.Key,
                    value => Convert.FromBase64String(value.Value!.GetValue<string>()),
                    StringComparer.Ordinal
                )
        ))
        ?? throw new CpctlException(
            ExitCode.Refused,
            $"{path} is missing",
            "it contains the objects that must stay unchanged",
            "Abort the restore with `cpctl restore --in-place --abort`, or restore the file."
        );

    public void Save(string path)
    {
        var values = new JsonObject();
        foreach (var (key, value) in Values)
            values[key] = Convert.ToBase64String(value);
        AtomicFile.Write(path, new JsonObject { ["revision"] = Revision, ["values"] = values }.ToJsonString(), FileModes.Secret);
    }
}
