using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Validation;

namespace Cpctl.StaticPods.Revisions;

/// <summary>
/// Renders the current spec and compares it with the newest revision. If they differ, the spec is not rolled out yet, even if every node
/// runs that revision. The result is cached per generation, and rendered again if another input, such as a file source, changes.
/// </summary>
/// <param name="facts">The inputs besides the spec.</param>
/// <param name="nodes">Lists all ControlPlaneNodes, for their agents' capabilities and their pools' kubelet settings.</param>
public sealed class SpecRevisionComparison(ClusterRenderInputs facts, Func<IReadOnlyList<ControlPlaneNode>> nodes, TimeProvider time)
{
    private static readonly SortedDictionary<string, PoolKubelet> NoPools = new(StringComparer.Ordinal);

    private readonly Lock _gate = new();
    private (string? Uid, long? Generation, DateTimeOffset? Target, long? Keys, string Capabilities, string Pools, string? Endpoint)? _key;
    private (string Version, string? OnTrial) _versions;
    private IReadOnlyList<RevisionFile> _files = [];
    private RevisionContent? _content;
    private volatile string? _refusal;

    /// <summary>Why the API server rejected the last attempt to create a revision; null if it succeeded.</summary>
    internal string? Refusal
    {
        get => _refusal;
        set => _refusal = value;
    }

    /// <summary>Renders the revision content for the current spec.</summary>
    /// <param name="controlPlane">Must carry an effective spec that has passed <see cref="SpecRules.Check"/>.</param>
    /// <param name="latest">
    /// The newest revision. It supplies the keys if the ControlPlane was recreated and its status has none yet, and the cpctl image that
    /// bootstrap chose if the spec names none.
    /// </param>
    /// <param name="files">Component files from Secrets and ConfigMaps.</param>
    public RevisionContent Render(ControlPlane controlPlane, Revision? latest, IReadOnlyList<RevisionFile> files)
    {
        var keys = controlPlane.Status?.Keys ?? (latest is null ? null : RevisionKeys.Of(latest));
        var all = nodes();
        var capabilities = AgentCapabilities.Of(all, latest);
        var pools = capabilities.Contains(AgentCapabilities.NodeKubelets, StringComparer.Ordinal) ? PoolKubelets(all) : NoPools;
        var given = string.Join(' ', pools.Select(node => $"{node.Key}={node.Value.Id}"));
        var spec = MoveOf(controlPlane, latest)?.Apply(controlPlane.Spec)
            ?? controlPlane.Spec with
            {
                ControlPlaneEndpoint = EndpointOf(latest) ?? controlPlane.Endpoint,
            };
        var key = (
            controlPlane.Metadata.Uid,
            controlPlane.Metadata.Generation,
            controlPlane.Status?.Updates?.Target?.SetAt,
            keys?.Generation,
            string.Join(' ', capabilities),
            given,
            spec.ControlPlaneEndpoint
        );
        var versions = (spec.Version, spec.TrialVersion());
        lock (_gate)
        {
            var isSame = _key == key && _versions == versions && _files.SequenceEqual(files);
            if (_content is null || !isSame || controlPlane.Metadata.Generation is null)
            {
                _content = RevisionRenderer.Render(
                    spec,
                    facts with
                    {
                        CpctlImage = facts.CpctlImage.Length > 0 || latest is null ? facts.CpctlImage : Images.OfAgent(latest) ?? "",
                        Keys = keys,
                        Capabilities = capabilities,
                        PoolKubelets = pools,
                        SourcedFiles = files,
                    }
                );
                (_key, _versions, _files) = (key, versions, files);
            }

            return _content;
        }
    }

    /// <summary>The cluster's API endpoint (host:port) in the newest revision; null while there is no revision.</summary>
    public static string? EndpointOf(Revision? latest) => latest is null ? null : NodeSettings.Of(latest).ControlPlaneEndpoint;

    /// <summary>The pending change of the API endpoint; null if the spec and the newest revision have the same endpoint.</summary>
    public EndpointMove? MoveOf(ControlPlane controlPlane, Revision? latest) =>
        latest is null ? null : EndpointMove.Of(controlPlane, latest.Number, NodeSettings.Of(latest), nodes(), time.GetUtcNow());

    /// <summary>Collects the pools' kubelet settings for control-plane nodes. Workers are left out: they render their own files.</summary>
    private static SortedDictionary<string, PoolKubelet> PoolKubelets(IEnumerable<ControlPlaneNode> all)
    {
        var pools = new SortedDictionary<string, PoolKubelet>(StringComparer.Ordinal);
        foreach (var node in all.Where(node => node.Spec.Role == NodeRoles.ControlPlane))
        {
            if (PoolKubelet.Read(node.Spec.PoolKubelet) is { } pool)
                pools[node.Metadata.Name!] = pool;
        }

        return pools;
    }

    /// <summary>The message that no revision has been created yet for this metadata.generation of the ControlPlane.</summary>
    internal static string Pending(long? generation) => $"generation {generation} of the spec has no revision yet";

    /// <summary>Why the newest revision does not match the spec, as a clause; null if it does.</summary>
    /// <param name="controlPlane">The ControlPlane, with a validated effective spec.</param>
    /// <param name="latest">The newest revision that exists; null while there is none.</param>
    /// <param name="told">The highest revision number in the status or a node's target.</param>
    /// <param name="files">Component files from Secrets and ConfigMaps.</param>
    public string? Difference(ControlPlane controlPlane, Revision? latest, long told, IReadOnlyList<RevisionFile> files)
    {
        var why = Refusal is { } refusal ? $": {refusal}" : "";
        try
        {
            return (latest?.Number ?? 0) < told ? $"revision {told} was deleted and has not been recreated yet{why}"
                : latest is null ? $"there is no revision yet{why}"
                : Render(controlPlane, latest, files).Hash != latest.Content.Hash ? Pending(controlPlane.Metadata.Generation) + why
                : null;
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            // Report any rendering failure in the status; throwing would prevent the status write and hide it.
            return $"generation {controlPlane.Metadata.Generation} of the spec can't be rendered: {e.Message}";
        }
    }
}
