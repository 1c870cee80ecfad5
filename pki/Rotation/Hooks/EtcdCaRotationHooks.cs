namespace Cpctl.Pki.Rotation.Hooks;

/// <summary>
/// Delays etcd's new certificates until the replaced API servers have exited. They trust only the old CA, so their requests and watches
/// would hang once etcd restarts.
/// </summary>
internal sealed class EtcdCaRotationHooks : IRotationHooks
{
    public (TimeSpan Length, string Reason) Settling => (ReencryptionHooks.LongestRequest, "replaced API servers end their watches");
}
