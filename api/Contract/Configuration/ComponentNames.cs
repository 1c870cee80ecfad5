namespace Cpctl.Api.Contract.Configuration;

/// <summary>The names of a node's components: the parts of a revision that change and are applied independently.</summary>
public static class ComponentNames
{
    public const string Etcd = "etcd";
    public const string ApiServer = "kube-apiserver";
    public const string ControllerManager = "kube-controller-manager";
    public const string Scheduler = "kube-scheduler";
    public const string Operator = "cpctl-operator";
    public const string Agent = "cpctl-agent";

    /// <summary>The path of cpctl in its own image.</summary>
    public const string CpctlPath = "/usr/bin/cpctl";

    /// <summary>Configuration and arguments of the node's kubelet: files only, no static pod.</summary>
    public const string Kubelet = "kubelet";

    /// <summary>
    /// The name of the pseudo-component for the settings that the node's agent applies itself. It is one file and restarts nothing.
    /// </summary>
    public const string Settings = "settings";

    /// <summary>
    /// The name of the pseudo-component for the fingerprints of the CA, signing and encryption keys that a revision was rendered for. It is
    /// one file, restarts nothing, and is absent until a key is rotated.
    /// </summary>
    public const string Keys = "keys";

    /// <summary>Every component of a control-plane node, in the order in which a changed revision is applied.</summary>
    public static IReadOnlyList<string> ApplyOrder { get; } =
    [Settings, Keys, Kubelet, Etcd, ApiServer, ControllerManager, Scheduler, Operator, Agent];
}
