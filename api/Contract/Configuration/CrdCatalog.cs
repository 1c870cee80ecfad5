using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Api.Contract.Configuration;

/// <summary>
/// The hand-written CRDs, embedded in this assembly. They are the only schema: validation, defaults and docs come from here.
/// </summary>
public static class CrdCatalog
{
    private static readonly Lazy<JsonObject> ControlPlanesCrd = new(() => Load("controlplanes.cpctl.dev.yaml"));
    private static readonly Lazy<JsonObject> ControlPlaneNodesCrd = new(() => Load("controlplanenodes.cpctl.dev.yaml"));
    private static readonly Lazy<JsonObject> EtcdBackupsCrd = new(() => Load("etcdbackups.cpctl.dev.yaml"));
    private static readonly Lazy<JsonObject> NodePoolsCrd = new(() => Load("nodepools.cpctl.dev.yaml"));

    /// <summary>
    /// Fresh copies of the CustomResourceDefinitions as written in the source. Use <see cref="For"/> to get the ones to apply.
    /// </summary>
    public static IReadOnlyList<JsonObject> All =>
        [Copy(ControlPlanesCrd.Value), Copy(ControlPlaneNodesCrd.Value), Copy(EtcdBackupsCrd.Value), Copy(NodePoolsCrd.Value)];

    /// <summary>The names of the CRDs in <see cref="All"/>, such as nodepools.cpctl.dev. Reading them loads no schema.</summary>
    public static IReadOnlyList<string> Names { get; } =
    [
        .. new[]
        {
            ResourceTypes.ControlPlanes.Plural,
            ResourceTypes.ControlPlaneNodes.Plural,
            ResourceTypes.EtcdBackups.Plural,
            ResourceTypes.NodePools.Plural,
        }.Select(plural => $"{plural}.{CpctlApiGroup.Group}"),
    ];

    internal static JsonObject ControlPlaneSchema => Schema(ControlPlanesCrd.Value);

    internal static JsonObject ControlPlaneNodeSchema => Schema(ControlPlaneNodesCrd.Value);

    internal static JsonObject EtcdBackupSchema => Schema(EtcdBackupsCrd.Value);

    internal static JsonObject NodePoolSchema => Schema(NodePoolsCrd.Value);

    /// <summary>The schema of the list of hosts in a file for <c>cpctl apply</c>. No API server stores this kind.</summary>
    internal static JsonObject HostsSchema => Read("hosts-schema.yaml");

    /// <summary>Returns fresh copies of the CRDs, adapted to an API server of the given release.</summary>
    /// <param name="server">The API server's version. Pass null if it is unknown, to get CRDs that every supported release accepts.</param>
    public static IReadOnlyList<JsonObject> For(ReleaseVersion? server)
    {
        var definitions = All;
        foreach (var definition in definitions)
            CelRuleRatcheting.Adapt(definition, server);
        return definitions;
    }

    private static JsonObject Schema(JsonObject crd) => crd["spec"]!["versions"]![0]!["schema"]!["openAPIV3Schema"]!.AsObject();

    private static JsonObject Copy(JsonObject crd) => crd.DeepClone().AsObject();

    private static JsonObject Load(string file) => Read($"Crds/{file}");

    private static JsonObject Read(string file)
    {
        using var stream = typeof(ControlPlane).Assembly.GetManifestResourceStream(file)
            ?? throw new InvalidOperationException($"The file {file} is not embedded.");
        using var reader = new StreamReader(stream);
        return Yaml.Read(reader.ReadToEnd())!.AsObject();
    }
}
