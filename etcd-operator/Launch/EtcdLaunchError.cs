namespace Cpctl.Etcd.Launch;

/// <summary>The exit code and message with which <c>cpctl etcd-launch</c> refuses to start etcd.</summary>
public sealed record EtcdLaunchError(LaunchExitCode Exit, string Message);
