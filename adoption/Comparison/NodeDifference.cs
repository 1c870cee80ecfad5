namespace Cpctl.Adoption.Comparison;

/// <summary>One way in which a node's component differs after an adoption or an ejection. Confidential values are hidden.</summary>
/// <param name="Kind">One of the constants of this type.</param>
/// <param name="Before">Null if the component did not have the item. A certificate name or a listener has the value "present".</param>
/// <param name="After">Null if the component no longer has the item; "(default)" if the kubelet chooses the value.</param>
public sealed record NodeDifference(string Component, string Kind, string Name, string? Before, string? After)
{
    public const string Flag = "flag";
    public const string Setting = "setting";
    public const string CertificateName = "certificate-name";
    public const string PeerCertificateName = "peer-certificate-name";
    public const string Listener = "listener";

    public override string ToString() => $"{Component} {Kind} {Name}: {Before ?? "absent"} -> {After ?? "absent"}";
}
