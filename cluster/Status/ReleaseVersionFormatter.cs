using Cpctl.Api.Contract.Resources;

namespace Cpctl.Cluster.Status;

/// <summary>Formats a release as its name and its component versions.</summary>
public static class ReleaseVersionFormatter
{
    public static string Of(AvailableRelease release) => Of(release.Name, release.Kubernetes, release.Etcd, release.Cpctl);

    public static string Of(UpdateTarget target) =>
        Of(target.Name, target.Kubernetes, target.Etcd, ImageTag.Version(target.CpctlImage ?? "")?.ToString());

    private static string Of(string name, string kubernetes, string etcd, string? cpctl) =>
        $"{name} (Kubernetes {kubernetes}, etcd {etcd}{(cpctl is null ? "" : $", cpctl {cpctl}")})";
}
