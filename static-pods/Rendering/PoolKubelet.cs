using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.StaticPods.Rendering;

/// <summary>A node pool's overrides of the cluster's kubelet settings.</summary>
/// <param name="Id">
/// A hash of the settings. It is written to the kubelet's environment file, so that a node knows which settings its kubelet runs with.
/// </param>
/// <param name="Settings">Configuration fields, flags and the kubelet's image.</param>
public sealed record PoolKubelet(string Id, KubeletSpec Settings)
{
    /// <summary>The prefix of the line that records the id of the pool's settings in the kubelet's environment file.</summary>
    internal const string Mark = "# Settings of the node's NodePool: ";

    /// <summary>
    /// The annotation that marks a worker's ControlPlaneNode as restored from a backup. The worker may run kubelet settings that are newer
    /// than the backup. The worker keeps them until the rollout reaches it and the operator removes the annotation.
    /// </summary>
    public const string RestoredAnnotation = "cpctl.dev/restored";

    /// <summary>The kubelet binary from the image that the pool specifies; null if the node runs the host's own kubelet.</summary>
    public KubeletBinary? Program { get; } = KubeletBinary.Of(Settings.Source?.Image);

    /// <summary>
    /// Serializes a pool's settings for ControlPlaneNode.spec.poolKubelet. Equal settings give equal text; empty settings give null.
    /// </summary>
    public static string? Write(KubeletSpec? settings) =>
        settings is null or { Configuration: null, Source: null, ExtraArgs: null or { Count: 0 } }
            ? null
            : JsonTree.Canonical(JsonSerializer.SerializeToNode(settings, ApiJson.Default.KubeletSpec)!.AsObject()).ToJsonString();

    /// <summary>
    /// Parses the text of <see cref="Write"/>. Returns null if it is missing or invalid; the operator overwrites invalid text.
    /// </summary>
    public static PoolKubelet? Read(string? text) =>
        JsonRecordReader.TryRead(text, ApiJson.Default.KubeletSpec) is { } settings ? new PoolKubelet(IdOf(text)!, settings) : null;

    /// <summary>The id of pool settings that were serialized by <see cref="Write"/>; null if there is no text.</summary>
    public static string? IdOf(string? text) =>
        text is null ? null : Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)))[..12];

    /// <summary>Whether the ControlPlaneNode was restored from a backup and still carries <see cref="RestoredAnnotation"/>.</summary>
    public static bool IsRestored(ControlPlaneNode node) => node.Metadata.Annotations?.ContainsKey(RestoredAnnotation) == true;

    /// <summary>The id of the pool settings that the node is to run; null for none.</summary>
    public static string? Given(ControlPlaneNode node) => IsRestored(node) ? node.Status?.PoolKubeletId : IdOf(node.Spec.PoolKubelet);

    /// <summary>Whether the node's kubelet does not run its assigned settings yet.</summary>
    public static bool IsPending(ControlPlaneNode node) => Given(node) != node.Status?.PoolKubeletId;

    /// <summary>The id of the pool settings from which the kubelet's files were rendered; null if no pool settings were used.</summary>
    public static string? IdIn(IReadOnlyList<RevisionFile> files) =>
        files.FirstOrDefault(file => file.Path == NodeFiles.Paths.KubeletEnvironmentFile)?.ValueAfter(Mark);

    /// <summary>Applies the ControlPlane's validation rules, and returns only the problems that the pool's settings cause.</summary>
    public static IEnumerable<ConfigProblem> Problems(
        KubeletSpec? settings,
        ControlPlaneSpec cluster,
        Func<ControlPlaneSpec, IEnumerable<ConfigProblem>> rules
    ) => rules(cluster with { Kubelet = settings }).Except(rules(cluster with { Kubelet = null }));

    /// <summary>Merges the cluster's and the pool's flags. The pool's win, even if the cluster spells the same flag differently.</summary>
    internal static IEnumerable<KeyValuePair<string, string>> Flags(KubeletSpec? cluster, PoolKubelet? pool)
    {
        var over = pool?.Settings.ExtraArgs ?? new Dictionary<string, string>();
        var names = over.Keys.Select(FlagName.Normalised).ToHashSet(StringComparer.Ordinal);
        return (cluster?.ExtraArgs ?? new Dictionary<string, string>())
            .Where(flag => !names.Contains(FlagName.Normalised(flag.Key)))
            .Concat(over);
    }
}
