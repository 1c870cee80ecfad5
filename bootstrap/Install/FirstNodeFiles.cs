using Cpctl.Agent.Slots;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Nodes;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Host;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Bootstrap.Install;

/// <summary>
/// The files, other than certificates, that bootstrap writes on the first node: component configuration, and the static pod manifests of
/// the temporary etcd, API server, agent and operator. The agent writes the other components' manifests later.
/// </summary>
public sealed class FirstNodeFiles
{
    /// <summary>The name of the journal step that records that the first node's files have been written.</summary>
    public const string Step = "files";

    /// <summary>The port of the first API server: the first of the two ports (slots) that a node's API servers alternate between.</summary>
    internal const int SlotPort = ApiServerPortSwitch.First;

    private readonly string[] _startedAtOnce;
    private readonly NodeNaming _node;
    private readonly IReadOnlyList<RevisionFile> _files;
    private readonly string _temporaryEtcd;

    private FirstNodeFiles(
        Revision revision,
        NodeNaming node,
        IReadOnlyList<RevisionFile> files,
        string temporaryEtcd,
        string[] startedAtOnce
    )
    {
        _startedAtOnce = startedAtOnce;
        Revision = revision;
        _node = node;
        _files = files;
        _temporaryEtcd = temporaryEtcd;
    }

    /// <summary>
    /// The first revision (rendered manifests and configuration) of a new or restored cluster, with placeholders for node values.
    /// </summary>
    public Revision Revision { get; }

    /// <param name="restored">Set for a restored cluster, whose revision numbers continue from the backup's.</param>
    /// <param name="sourced">The components' extra files from Secrets and ConfigMaps, passed in because no API server runs yet.</param>
    /// <param name="keys">The keys held by a KMS, which API servers reach through its plugin; null when there are none.</param>
    public static FirstNodeFiles Of(
        ControlPlaneSpec spec,
        NodeIdentity identity,
        NodePaths paths,
        RestoreOrigin? restored = null,
        IReadOnlyList<RevisionFile>? sourced = null,
        ClusterKeysStatus? keys = null
    )
    {
        var node = new NodeNaming(identity.Name, identity.Ip);
        var facts = new ClusterRenderInputs(identity.ClusterId, identity.Endpoint, spec.Images.Cpctl ?? "")
        {
            SourcedFiles = sourced ?? [],
            Keys = keys,
        };
        var content = RevisionRenderer.Render(spec, facts);
        var revision = restored?.Next(content) ?? Revision.After(null, content);
        return new FirstNodeFiles(
            revision,
            node,
            NodePlaceholders.Fill(revision, identity, SlotPort),
            TemporaryEtcd.Manifest(node, restored is null ? TemporaryEtcd.WithQuickElection(spec) : spec, Images.Etcd(spec), paths),
            [ComponentNames.ApiServer, ComponentNames.Agent, .. restored is null ? [ComponentNames.Operator] : Array.Empty<string>()]
        );
    }

    /// <summary>Writes the files that the first pods need, so that the kubelet finds them all when it starts.</summary>
    public void Write(NodePaths paths)
    {
        AtomicFile.Write(paths.BootstrapEtcdEndpointFile, TemporaryEtcd.ClientUrl(_node) + "\n", FileModes.Public);
        DirectoryCreator.Ensure(paths.EtcdDataDirectory, FileModes.SecretDirectory);
        DirectoryCreator.Ensure(paths.BootstrapEtcdDataDirectory, FileModes.SecretDirectory);

        // Never rewrite the temporary etcd's manifest: it would get a new --initial-cluster-token, which restarts the pod.
        if (!File.Exists(paths.Manifest(TemporaryEtcd.PodName)))
            AtomicFile.Write(paths.Manifest(TemporaryEtcd.PodName), _temporaryEtcd, FileModes.Secret);

        RevisionFileWriter.Write([.. _files.Where(file => !file.IsManifest || _startedAtOnce.Contains(file.Component))], paths);
    }

    /// <summary>
    /// Starts the operator of a restored cluster by writing its static pod manifest. Call it only after the restored cluster's first
    /// revision (its rendered manifests) is stored. Otherwise the operator would render revisions from the old cluster's settings.
    /// </summary>
    public void WriteOperator(NodePaths paths) =>
        RevisionFileWriter.Write([.. _files.Where(file => file.IsManifest && file.Component == ComponentNames.Operator)], paths);

    /// <summary>
    /// Writes all initial manifests and configuration files for <c>cpctl render</c>, including those that bootstrap leaves to the agent.
    /// </summary>
    public void WriteAll(NodePaths paths)
    {
        Write(paths);
        RevisionFileWriter.Write(_files, paths);
    }
}
