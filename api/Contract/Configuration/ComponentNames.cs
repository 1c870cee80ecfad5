namespace Cpctl.Api.Contract.Configuration;

/// <summary>
/// The names of a node's components, such as etcd or the kubelet. A revision (a numbered set of the node's manifests and configuration
/// files) is divided by component, and each component is applied independently.
/// </summary>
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

    /// <summary>The name of the kubelet component, which has configuration and argument files but no static pod.</summary>
    public const string Kubelet = "kubelet";

    /// <summary>
    /// The component name of the file with the settings that the node's agent applies itself. This component has no process, so a change
    /// restarts nothing.
    /// </summary>
    public const string Settings = "settings";

    /// <summary>
    /// The component name of the file that lists, by fingerprint, the CAs and keys that a control-plane revision was rendered for. This
    /// component has no process, so a change restarts nothing. The file is absent until a key is rotated.
    /// </summary>
    public const string Keys = "keys";

    /// <summary>Every component of a control-plane node, in the order in which a changed revision is applied.</summary>
    public static IReadOnlyList<string> ApplyOrder { get; } =
    [Settings, Keys, Kubelet, Etcd, ApiServer, ControllerManager, Scheduler, Operator, Agent];
}
