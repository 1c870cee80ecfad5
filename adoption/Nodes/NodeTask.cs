using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Cpctl.Adoption.Comparison;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Join;
using Cpctl.NodeLocal.Phases;

namespace Cpctl.Adoption.Nodes;

/// <summary>One node's task in an adoption or an ejection. The cpctl binary that stores a task also runs it, even after a reboot.</summary>
/// <param name="Fields">The cluster's spec, with its defaults.</param>
/// <param name="Servers">The addresses of the control-plane nodes.</param>
internal sealed record NodeTask(string Id, NodeTaskKind Action, NodeTaskTarget Node, JsonObject Fields, IReadOnlyList<string> Servers)
{
    [JsonIgnore]
    internal ControlPlaneSpec Spec { get; } = Fields.Deserialize(ApiJson.Default.ControlPlaneSpec)!;

    /// <summary>The settings of the first adopted control-plane node; null if cpctl created the control plane.</summary>
    public FirstNodeBaseline? Origin { get; init; }

    /// <summary>spec.kubelet as the adoption derived it, without the user's changes; null if cpctl created the control plane.</summary>
    public JsonObject? DerivedKubelet { get; init; }

    /// <summary>The settings that the node's kubelet reports at /configz; null if it does not answer.</summary>
    public JsonObject? RunningKubelet { get; init; }

    /// <summary>The kubelet settings of the node's pool, as JSON; null for none.</summary>
    public string? PoolKubelet { get; init; }

    /// <summary>The changes that the first node's plan showed. Set only when another node is checked against them.</summary>
    public AdoptionPlanSummary? Plan { get; init; }

    /// <summary>The arguments of <c>cpctl join</c> with which an adopted worker joins the cluster.</summary>
    public JoinArguments? Join { get; init; }

    /// <summary>The configuration that an ejection passes to kubeadm.</summary>
    public GeneratedKubeadmConfig? Kubeadm { get; init; }

    /// <summary>
    /// Whether the task has started to change the node. Such a task resumes after a reboot without waiting for the disruption lock, which
    /// lets only one control-plane node be disrupted at a time.
    /// </summary>
    public bool IsBegun { get; init; }

    /// <summary>Why the adoption failed, in which case the node is being rolled back to kubeadm's files.</summary>
    public string? Failure { get; init; }

    /// <summary>The node's behavior before it was first changed; null if an earlier task had already changed the node.</summary>
    public NodeBehavior? Before { get; init; }

    /// <summary>How an ejected node should behave with the files that kubeadm has generated.</summary>
    public NodeBehavior? Predicted { get; init; }

    /// <summary>Whether the task changes nothing, apart from pulling images.</summary>
    [JsonIgnore]
    public bool IsCheck => Action is NodeTaskKind.CheckAdoption or NodeTaskKind.CheckAbort or NodeTaskKind.CheckEjection;

    /// <exception cref="CpctlException">Exit code 3: the file is damaged.</exception>
    public static NodeTask? TryRead(string file) =>
        ResumeSettingsFile.TryRead(file, json => json.Deserialize(NodeTaskJson.Default.NodeTask)!);
}

[JsonConverter(typeof(JsonStringEnumConverter<NodeTaskKind>))]
internal enum NodeTaskKind
{
    CheckAdoption,
    Adopt,
    CheckAbort,

    /// <summary>Restores the files from before the adoption.</summary>
    Abort,
    CheckEjection,

    /// <summary>Switches to files that kubeadm generates.</summary>
    Eject,
}

/// <param name="Ip">The node's address; for a control-plane node, that of its etcd member.</param>
/// <param name="SecondIp">The address of the other family; null in a single-stack cluster.</param>
internal sealed record NodeTaskTarget(string Name, string Ip, bool IsWorker, string? SecondIp = null);

/// <summary>What every control-plane node of an adopted cluster must have in common with the first.</summary>
/// <param name="Derived">The spec derived from the first node's files.</param>
/// <param name="Keys">The SHA-256 of its CAs and keys. No key leaves a node: each node loads the same keys from its files.</param>
/// <param name="DroppedNames">The workers' names that were left out of certSANs because of its size limit; null if none were.</param>
internal sealed record FirstNodeBaseline(Guid ClusterId, JsonObject Derived, string Keys, IReadOnlyList<string>? DroppedNames = null);

/// <param name="Items">The items that change, as <see cref="NodeComparison.Items"/> names them.</param>
/// <param name="Nodes">The names and addresses of the control-plane nodes.</param>
internal sealed record AdoptionPlanSummary(IReadOnlyList<string> Items, IReadOnlyList<string> Nodes);

/// <summary>A cluster's settings, translated to kubeadm's configuration.</summary>
/// <param name="Cluster">The ClusterConfiguration.</param>
/// <param name="Copies">Maps each directory with files of a component to its place outside cpctl's directories.</param>
/// <param name="LeftOut">One sentence for each thing that kubeadm can't express or does not do.</param>
internal sealed record GeneratedKubeadmConfig(
    JsonObject Cluster,
    IReadOnlyDictionary<string, string> Copies,
    IReadOnlyList<string> LeftOut
);

/// <param name="Problem">Why the task failed, or why a check refuses the node; null otherwise.</param>
internal sealed record NodeTaskResult(string Id, string? Problem)
{
    /// <summary>The kubeadm settings that this node would lose in the adoption, because the ControlPlane's spec lacks them.</summary>
    public IReadOnlyList<string>? Losses { get; init; }

    /// <summary>The kubelet settings that this node needs beyond the spec, as in <see cref="NodeTask.PoolKubelet"/>.</summary>
    public string? PoolKubelet { get; init; }

    public string? RuntimeSocket { get; init; }

    /// <summary>Whether the task has compared the node with its earlier state.</summary>
    public bool IsCompared { get; init; }
}
