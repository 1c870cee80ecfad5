namespace Cpctl.Recovery.Restore.Foreign;

/// <summary>The files that the user supplies along with a plain etcd snapshot.</summary>
/// <param name="Pki">The old cluster's PKI directory.</param>
/// <param name="Config">A file with a ControlPlane object that fits the old cluster.</param>
/// <param name="EncryptionConfig">The old cluster's EncryptionConfiguration; null when nothing was given.</param>
public sealed record ExternalClusterRestoreArguments(string Pki, string Config, string? EncryptionConfig);
