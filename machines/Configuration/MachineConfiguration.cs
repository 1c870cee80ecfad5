using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;
using Cpctl.Pki.Sealing;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Machines.Configuration;

/// <summary>The desired configuration of a node's operating system.</summary>
public sealed record MachineConfiguration
{
    /// <summary>Separates the two parts of a configuration id: the settings' id, which never contains it, and the OS update's id.</summary>
    private const char UpdateMark = 'U';

    public string Id { get; set; } = AssignedMachineConfig.NoneId;

    public MachineSpec Spec { get; set; } = new();

    public bool CorrectsDrift { get; set; } = true;

    /// <summary>The version of the kubelet package, such as 1.20.2; null if cpctl does not manage it.</summary>
    public string? KubeletPackage { get; set; }

    /// <summary>The name of the kubelet binary to install, if <c>cpctl apply</c> has copied it to the machine; null for none.</summary>
    public string? StagedKubelet { get; set; }

    /// <summary>Content of the files from Secrets, by path. Filled only on the node.</summary>
    public Dictionary<string, byte[]> Secrets { get; set; } = new(StringComparer.Ordinal);

    /// <param name="pool">The pool's spec.</param>
    /// <param name="kubeletPackage">The version of the kubelet package; null for none.</param>
    /// <param name="versions">Further values to hash into the configuration's id. A Secret contributes its resourceVersion, because a hash
    /// of its content would let anyone who can read the id check guesses of that content.</param>
    /// <param name="staged">The name of the kubelet binary that <c>cpctl apply</c> has copied to the machines; null for none.</param>
    public static MachineConfiguration Of(NodePoolSpec pool, string? kubeletPackage, IEnumerable<string?> versions, string? staged = null)
    {
        if (pool.Machine is null && kubeletPackage is null && staged is null)
            return new();

        // Leave the maintenance windows out: only the operator reads them, so changing them must not reconfigure any machine.
        var machine = pool.Machine ?? new();
        var configuration = new MachineConfiguration
        {
            Spec = machine with { Updates = machine.Updates is { } updates ? updates with { Windows = [] } : null },
            CorrectsDrift = pool.Drift == NodePoolSpec.CorrectDrift,
            KubeletPackage = kubeletPackage,
            StagedKubelet = staged,
        };
        return configuration with { Id = PoolKubelet.IdOf(string.Join('\n', versions.Prepend(configuration.Write())))! };
    }

    /// <summary>Splits a configuration id into the id of its settings and the id of the OS updates that it installs, if any.</summary>
    public static (string Settings, string? Update) Split(string id) =>
        id.Split(UpdateMark, 2) is [var settings, var update] ? (settings, update) : (id, null);

    /// <summary>Returns a copy of this configuration that also installs the set of pending OS updates with the given id.</summary>
    public MachineConfiguration WithUpdate(string update) => this with { Id = $"{Id}{UpdateMark}{update}" };

    /// <summary>The updates that the machine installs when it applies this configuration; null for none.</summary>
    public MachineUpdatesSpec? UpdatesToInstall() => Split(Id).Update is null ? null : Spec.Updates;

    /// <summary>Parses the configuration without the content of Secrets; null when the text is malformed.</summary>
    public static MachineConfiguration? Read(AssignedMachineConfig assignment) =>
        JsonRecordReader.TryRead(assignment.Configuration, MachineJson.Default.MachineConfiguration) is { } configuration
            ? configuration with
            {
                Id = assignment.Id,
            }
            : null;

    /// <summary>Parses the configuration and decrypts its Secrets; null if the text is malformed or this node can't decrypt them.</summary>
    public static MachineConfiguration? Open(AssignedMachineConfig assignment, SealingKey key, NodeIdentity node)
    {
        var configuration = Read(assignment);
        if (configuration is null || configuration.Spec.Files.All(file => file.Secret is null))
            return configuration;

        try
        {
            var secrets = SealedBox.Open(Encoding.UTF8.GetBytes(assignment.Secrets ?? ""), key, node.ClusterId, node.Name);
            return configuration with { Secrets = JsonSerializer.Deserialize(secrets, MachineJson.Default.DictionaryStringByteArray)! };
        }
        catch (Exception e) when (e is CryptographicException or JsonException)
        {
            return null;
        }
    }

    /// <summary>
    /// Builds the machine configuration as it is stored in one node's spec. <paramref name="secrets"/> are encrypted to that node's key,
    /// because more users may read ControlPlaneNodes than Secrets.
    /// </summary>
    public AssignedMachineConfig Assign(ControlPlaneNode node, Dictionary<string, byte[]> secrets, Guid clusterId)
    {
        var urn = secrets.Count == 0 ? null : node.Status?.Machine?.SealingKey ?? "";
        var assignment = new AssignedMachineConfig
        {
            Id = Id,
            Configuration = Write(),
            SealedTo = urn,
        };
        if (urn is null || SealingPublicKey.TryParseUrn(urn) is not { } key)
            return assignment;

        var content = JsonSerializer.SerializeToUtf8Bytes(secrets, MachineJson.Default.DictionaryStringByteArray);
        return assignment with { Secrets = Encoding.UTF8.GetString(SealedBox.Seal(content, key, clusterId, node.Metadata.Name!)) };
    }

    /// <summary>Serializes to canonical JSON, so that equal configurations give the same text.</summary>
    public string Write() =>
        JsonTree.Canonical(JsonSerializer.SerializeToNode(this, MachineJson.Default.MachineConfiguration)!.AsObject()).ToJsonString();
}
