using Cpctl.Api.Contract.Resources;

namespace Cpctl.Api.Contract.Configuration;

/// <summary>
/// Validates the settings that choose who signs service account tokens: the API server with cpctl's key, or an external signer. To accept
/// tokens of both kinds, an API server needs both public keys, which it gets from the external signer or from the spec.
/// </summary>
internal static class ServiceAccountSignerRules
{
    private const string EndpointField = "spec.apiServer.serviceAccountSigningEndpoint";
    private const string KeysField = "spec.apiServer.serviceAccountPublicKeys";
    private const string Gate = "ExternalServiceAccountTokenSigner";

    /// <summary>
    /// The first Kubernetes minor version that supports external signers without a feature gate. Earlier ones use another protocol.
    /// </summary>
    private const int Since = 34;

    public static IEnumerable<ConfigProblem> Check(ControlPlaneSpec spec)
    {
        if (spec.ApiServer.ServiceAccountPublicKeys is { Length: > 0 } keys && !PemPublicKeyValidator.AreIn(keys))
        {
            yield return new(
                KeysField,
                "contains something other than readable public keys",
                "API servers need RSA or ECDSA keys, and a private key must not be in the spec",
                "Paste the complete public keys, each with its BEGIN PUBLIC KEY and END PUBLIC KEY lines."
            );
        }

        // Skip the checks if the signing endpoint is absent or malformed; the schema reports a malformed one.
        if (spec.ApiServer.ServiceAccountSigningEndpoint is not ['/', ..] endpoint)
            yield break;
        if (ReleaseVersion.TryParse(spec.Version) is { Major: 1, Minor: < Since } release)
        {
            yield return new(
                EndpointField,
                $"does not work with v{release}",
                $"kube-apiserver supports external signers from v1.{Since} on",
                "Remove it, or upgrade Kubernetes first."
            );
        }
        else if (spec.ApiServer.FeatureGates.TryGetValue(Gate, out var isOn) && !isOn)
        {
            yield return new(
                EndpointField,
                $"does not work without the feature gate {Gate}",
                "kube-apiserver would not start",
                "Remove the gate from spec.apiServer.featureGates."
            );
        }

        foreach (var problem in PluginSocketRules.Check(EndpointField, endpoint, Path.GetDirectoryName(endpoint) ?? "/", spec.ApiServer))
            yield return problem;
    }

    /// <summary>
    /// Checks a switch of the token signer. API servers are replaced one at a time, and each must accept the tokens that the others sign.
    /// </summary>
    /// <param name="from">The spec that an API server runs with.</param>
    /// <param name="to">The new spec.</param>
    public static IEnumerable<ConfigProblem> CheckChange(ControlPlaneSpec from, ControlPlaneSpec to)
    {
        var (before, after) = (from.ApiServer, to.ApiServer);
        if (before.ServiceAccountSigningEndpoint is null == after.ServiceAccountSigningEndpoint is null)
            yield break;
        if (after.ServiceAccountSigningEndpoint is null && after.ServiceAccountPublicKeys is null)
        {
            yield return new(
                EndpointField,
                "can't be removed yet",
                "API servers would reject the tokens that the external signer has signed for running pods",
                $"Set {KeysField} to its public keys, and remove them when its tokens have expired."
            );
        }
        else if (before.ServiceAccountSigningEndpoint is null && before.ServiceAccountPublicKeys is null)
        {
            yield return new(
                EndpointField,
                "can't be set yet",
                "API servers that are not replaced yet would reject the tokens of the external signer",
                $"Remove it, set {KeysField} to its public keys, and set it again when every control-plane node runs that revision."
            );
        }
    }
}
