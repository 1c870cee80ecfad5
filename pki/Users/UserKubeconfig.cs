namespace Cpctl.Pki.Users;

/// <summary>A user's kubeconfig. A class rather than a record, so that ToString reveals no key.</summary>
public sealed class UserKubeconfig
{
    internal UserKubeconfig(string text, DateTimeOffset issuedAt, DateTimeOffset expiresAt, IReadOnlyList<UserRoleBinding> bindings) =>
        (Text, IssuedAt, ExpiresAt, Bindings) = (text, issuedAt, expiresAt, bindings);

    /// <summary>The kubeconfig, including the private key. Write it only to a file of mode 0600 or to the requester.</summary>
    public string Text { get; }

    public DateTimeOffset IssuedAt { get; }

    /// <summary>The expiry of the signed certificate, which may differ from the requested lifetime.</summary>
    public DateTimeOffset ExpiresAt { get; }

    /// <summary>The bindings that apply to the user; empty when the user has no role yet.</summary>
    public IReadOnlyList<UserRoleBinding> Bindings { get; }
}
