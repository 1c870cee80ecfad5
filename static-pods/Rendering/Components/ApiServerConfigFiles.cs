using Cpctl.Api.Contract.Resources;

namespace Cpctl.StaticPods.Rendering.Components;

/// <summary>The files in kube-apiserver's configuration directory.</summary>
internal static class ApiServerConfigFiles
{
    /// <summary>
    /// The file with the public keys of an external service account token signer. It keeps that signer's tokens valid while cpctl's key
    /// signs the new tokens.
    /// </summary>
    public const string ServiceAccountKeys = "service-account-keys.pem";

    public static IEnumerable<(string Name, string Text)> Of(ControlPlaneSpec spec)
    {
        yield return (AuditPolicy.FileName, AuditPolicy.Render(spec));
        if (spec.ApiServer.AdmissionConfiguration is { } admission)
            yield return (AdmissionConfiguration.FileName, AdmissionConfiguration.Render(admission, ReleaseVersion.Parse(spec.Version)));

        if (spec.ApiServer.AuthorizationConfiguration is { } authorization)
            yield return (AuthorizationFile.FileName, AuthorizationFile.Render(authorization, ReleaseVersion.Parse(spec.Version)));

        if (spec.ApiServer is { ServiceAccountSigningEndpoint: null, ServiceAccountPublicKeys: { } keys })
            yield return (ServiceAccountKeys, keys);

        if (AuthenticationConfigRenderer.IsUsed(spec))
            yield return (AuthenticationConfigRenderer.FileName, AuthenticationConfigRenderer.Render(spec));
        else if (spec.ApiServer.Oidc?.CertificateAuthority is { } authority)
            yield return (OidcFlags.AuthorityFileName, authority);
    }
}
