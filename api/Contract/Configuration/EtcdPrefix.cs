using Cpctl.Api.Contract.Resources;

namespace Cpctl.Api.Contract.Configuration;

/// <summary>kube-apiserver's --etcd-prefix, under which API servers store all their keys in etcd.</summary>
public static class EtcdPrefix
{
    public const string Default = "/registry";

    /// <summary>Returns the spec's prefix with a leading slash and no trailing one; kube-apiserver treats all spellings alike.</summary>
    public static string Of(ControlPlaneSpec spec) =>
        FlagName.TryGet(spec.ApiServer.ExtraArgs, "etcd-prefix", out var prefix) ? "/" + prefix.Trim('/') : Default;
}
