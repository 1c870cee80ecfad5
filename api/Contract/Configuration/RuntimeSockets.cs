namespace Cpctl.Api.Contract.Configuration;

/// <summary>The default socket paths of container runtimes.</summary>
public static class RuntimeSockets
{
    public const string Containerd = "/run/containerd/containerd.sock";
    public const string Crio = "/run/crio/crio.sock";
}
