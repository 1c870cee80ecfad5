namespace Cpctl.DevCluster.Images;

/// <summary>Names under which nodes know their images. Nothing of that registry exists: everything is imported.</summary>
public static class ImageNames
{
    public const string Repository = "cpctl.local";

    /// <summary>cpctl's image in a release without a registry. Nobody can register the domain, and so offer another image.</summary>
    public const string WithoutRegistry = "cpctl.invalid/cpctl";

    public const string Pause = Repository + "/pause:1";

    public static IReadOnlyList<string> KubernetesComponents { get; } = ["kube-apiserver", "kube-controller-manager", "kube-scheduler"];

    public const string KubeProxy = "kube-proxy";

    public static string Kubernetes(string component, string version) => $"{Repository}/{component}:{version}";

    public static string Etcd(string version) => $"{Repository}/etcd:{version}";

    public static string CoreDns { get; } = $"{Repository}/coredns:{Releases.FetchedRelease.CoreDnsVersion}";

    public static string Cpctl(string version, string hash) => $"{Repository}/cpctl:{version}-{hash}";
}
