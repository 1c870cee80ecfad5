namespace Cpctl.Recovery.Bundles;

/// <summary>
/// Describes which CA signed a backup bundle, so that users can compare the CA's pin (fingerprint) with the one they noted.
/// </summary>
public static class BundleSignerDescription
{
    public static string Of(BundleCaIdentity origin) =>
        origin.IsSigned
            ? $"{origin.Pin}, which signed the bundle: compare it with the pin of your cluster"
            : $"{origin.Pin}, but the bundle is NOT signed: it comes from an earlier release of cpctl or from somebody else";
}
