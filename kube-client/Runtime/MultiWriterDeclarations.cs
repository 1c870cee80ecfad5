namespace Cpctl.KubeClient.Runtime;

/// <summary>Declares the objects and fields that have several writers, each with the rule that prevents conflicting writes.</summary>
public static class MultiWriterDeclarations
{
    public static ControllerWriteScope Conditions { get; } =
        new(["ControlPlane"], "cluster", ["status.conditions"], "the [conditions](conditions.md)")
        {
            Sharing = "Agents write them only while no operator renews the status",
        };

    public static ControllerWriteScope NodeObjects { get; } =
        new(
            ["ControlPlaneNode"],
            ControllerWriteScope.AnyName,
            [ControllerWriteScope.Existence],
            "one for each node; a worker's gets the label `cpctl.dev/worker`"
        )
        {
            Sharing =
                "A join creates it and a removal deletes it. They come back after their CRD was deleted, and no "
                + "etcd member is removed meanwhile",
        };

    public static ControllerWriteScope NodeAddress { get; } =
        new(["ControlPlaneNode"], ControllerWriteScope.AnyName, ["spec.ip"], "the node's address")
        {
            Sharing = "Both take it from the node: from its certificate request, or from its status",
        };

    public static ControllerWriteScope NodeLeave { get; } =
        new(["ControlPlaneNode"], ControllerWriteScope.AnyName, ["spec.leave"], "the request to leave")
        {
            Sharing = "The operator sets it for a node that is replaced, demoted or dead, and removes it when a demoted node is a worker",
        };

    public static ControllerWriteScope NodeDesiredRole { get; } =
        new(
            ["ControlPlaneNode"],
            ControllerWriteScope.AnyName,
            ["spec.desiredRole", "spec.pool"],
            "the role and the pool that the node should have"
        )
        {
            Sharing = "The operator writes by compare-and-swap. It moves a node that it demotes to the [spare pool](spares.md)",
        };

    public static ControllerWriteScope NodeRole { get; } =
        new(
            ["ControlPlaneNode"],
            ControllerWriteScope.AnyName,
            ["spec.role", "metadata.labels", "metadata.annotations.cpctl.dev/role-changed"],
            "the node's role"
        )
        {
            Sharing = "`node-identity` promotes and `node-removal` demotes, by compare-and-swap",
        };

    public static ControllerWriteScope NodeTarget { get; } =
        new(["ControlPlaneNode"], ControllerWriteScope.AnyName, ["spec.targetRevision"], "the revision that the node should run")
        {
            Sharing = "A demotion resets it",
        };

    public static ControllerWriteScope NodeTaints { get; } =
        new(["Node"], ControllerWriteScope.AnyName, ["spec.taints"], "the pool's taints, and the control plane's after a change of role")
        {
            Sharing = "Each writes its own, by compare-and-swap",
        };

    public static ControllerWriteScope NodeReboot { get; } =
        new(["ControlPlaneNode"], ControllerWriteScope.AnyName, ["spec.reboot"], "the request to reboot")
        {
            Sharing = "The operator adds one only if there is none, and removes one that is done or withdrawn",
        };

    public static ControllerWriteScope NodeDrain { get; } =
        new(["ControlPlaneNode"], ControllerWriteScope.AnyName, ["spec.drain"], "how far the node's drain is")
        {
            Sharing = "`node-pools` begins and ends it and `drains` advances it, by compare-and-swap",
        };

    public static ControllerWriteScope NodeDuplicate { get; } =
        new(["ControlPlaneNode"], ControllerWriteScope.AnyName, ["status.duplicate"], "a second machine with the node's identity")
        {
            Sharing = "Whoever sees the machine reports it; the operator removes a report that is not renewed",
        };

    public static ControllerWriteScope NodeLabels { get; } =
        new(["Node"], ControllerWriteScope.AnyName, ["metadata.labels"], "the control-plane role, and the pool's labels")
        {
            Sharing = "Each writes its own keys",
        };

    public static ControllerWriteScope Evictions { get; } =
        new(
            ["Pod"],
            ControllerWriteScope.AnyName,
            [ControllerWriteScope.Existence],
            "ends those of a drained or removed node, and an add-on's old ones"
        )
        {
            Sharing = "Each request names the pod's uid",
        };

    public static ControllerWriteScope Signers { get; } =
        new(
            ["Secret"],
            "cpctl-system/signers",
            [],
            "the authorities' keys, sealed to each control-plane node ([security](security.md#the-signers))"
        )
        {
            Sharing = "Only a rotation changes the keys; the others add or remove a node's copy",
        };

    public static ControllerWriteScope ProvidedAuthority { get; } =
        new(["Secret"], "cpctl-system/brought-authority", [ControllerWriteScope.Existence], "an authority that you provide for a rotation")
        {
            Sharing = "You create it; the rotation deletes it",
        };

    public static ControllerWriteScope BootstrapTokens { get; } =
        new(["Secret"], "kube-system/bootstrap-token-<id>", [], "a token for joining")
        {
            Sharing = "You create it; the operator only marks it as used, or deletes it",
        };

    public static ControllerWriteScope EvictedNodes { get; } =
        new(["ConfigMap"], "cpctl-system/evicted-nodes", [], "evicted nodes, and the keys that they held")
        {
            Sharing = "A removal adds a node; after it has left, rotations strike its keys off. Agents restore lost entries",
        };

    public static ControllerWriteScope ClusterInfo { get; } =
        new(["ConfigMap"], "kube-public/cluster-info", [], "the cluster's address and authorities. Other keys and fields are kept")
        {
            Sharing = "A changed server, authority or cluster id is corrected within a minute (authorities not during a rotation)",
        };

    public static ControllerWriteScope AgentRoles { get; } =
        new(["Role", "RoleBinding", "ClusterRole", "ClusterRoleBinding"], ControllerWriteScope.AnyName, [], "the agent's permissions")
        {
            Subset = "of one agent",
            Sharing = "A join applies them; `own-objects` only recreates missing ones",
        };

    public static ControllerWriteScope Backups { get; } =
        new(["EtcdBackup"], ControllerWriteScope.AnyName, [ControllerWriteScope.Existence], "the request for one backup")
        {
            Sharing = "The operator creates the scheduled ones and those for upgrades and rotations, and deletes old ones",
        };

    public static ControllerWriteScope BackupStatus { get; } =
        new(["EtcdBackup"], ControllerWriteScope.AnyName, ["status"], "the backup's result")
        {
            Sharing =
                "The operator assigns a node by compare-and-swap; that node's agent reports. "
                + "Each agent writes its own key of `holders`. A drill by command adds its result",
        };

    public static ControllerWriteScope Rehearsal { get; } =
        new(["ControlPlane"], "cluster", ["status.upgrade.rehearsal"], "the latest rehearsal")
        {
            Sharing = "Only the node that rehearses writes it. Agents claim it by compare-and-swap",
        };

    public static ControllerWriteScope Gate { get; } =
        new(
            ["etcd key"],
            "cpctl.dev/gate",
            [],
            "the [grant](rollouts.md#one-node-at-a-time-the-gate) to disrupt a control-plane node, and who waits for it"
        )
        {
            Sharing = "Written by compare-and-swap",
        };
}
