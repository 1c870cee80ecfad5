using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.KubeClient;
using Cpctl.Pki.Signers;
using Microsoft.Extensions.Logging;

namespace Cpctl.Pki.Rotation.Hooks;

/// <summary>
/// Handles tokens signed by the old key during a rotation of the service-account key. The rotation first waits for kubelets to replace pod
/// tokens, which they do at 80 % of a token's lifetime or after a day. Tokens in Secrets never expire, so they are then re-signed, each in
/// one write so that its Secret is never empty. The old token stops working, because the API server accepts only the token in the Secret.
/// </summary>
/// <param name="client">A client that may list and patch Secrets.</param>
/// <param name="logger">Logs how many tokens were re-signed.</param>
internal sealed partial class TokenRotationHooks(IKubernetesClient client, TimeProvider time, ILogger logger) : IRotationHooks
{
    private const int Page = 200;

    /// <summary>
    /// The token Secrets whose update the API server rejected, kept for the rotation's next status report. An immutable Secret must be
    /// deleted by its owner.
    /// </summary>
    private readonly List<string> _refused = [];

    public async Task<IReadOnlyList<RetiredKeyUse>> RemainingAsync(RotationContext context, CancellationToken cancellationToken)
    {
        // Skip re-signing once every API server uses an external token signer, which decides what tokens are accepted and would reject
        // re-signed ones. Until all servers use that signer, the old key is still needed.
        if (
            context.ControlPlane is { Spec.ApiServer.ServiceAccountSigningEndpoint: not null, Status.ProvenGeneration: { } proven }
            && proven == context.ControlPlane.Metadata.Generation
        )
        {
            return [];
        }

        var retired = context.KeyRing.Retired!;
        var end = context.Rotation.MovedAt!.Value + GoDuration.Parse(context.ControlPlane.Spec.Certificates.TokenRetirement);
        if (time.GetUtcNow() < end)
            return [new RetiredKeyUse(retired, $"tokens until {ReadableTime.Seconds(end)}", CanBeReplaced: false, end)];

        var old = 0;
        await foreach (var _ in OldAsync(context, cancellationToken))
            old++;

        var what = old == 1 ? "the token of a Secret" : $"the tokens of {old} Secrets";
        var refused = _refused.Count == 0 ? "" : $": {string.Join(", ", _refused)}";
        return old == 0 ? [] : [new RetiredKeyUse(retired, what + refused, CanBeReplaced: true)];
    }

    public async Task ReplaceAsync(RotationContext context, Func<string, Task> progress, CancellationToken cancellationToken)
    {
        var done = 0;
        _refused.Clear();
        await foreach (var (secret, token) in OldAsync(context, cancellationToken))
        {
            var signed = Encoding.UTF8.GetBytes(token.SignWith(context.Signers.ServiceAccounts.Active));
            var patch = new JsonObject
            {
                ["metadata"] = new JsonObject { ["resourceVersion"] = secret.Metadata.ResourceVersion },
                ["data"] = new JsonObject { [LegacyServiceAccountToken.DataKey] = Convert.ToBase64String(signed) },
            };
            try
            {
                await client.MergePatchAsync(ResourceTypes.Secrets, secret, patch, cancellationToken);
                done++;
            }
            catch (KubernetesApiException e) when (e.IsConflict || e.IsNotFound)
            {
                // The Secret was changed or deleted after it was listed; the next check sees its current state.
            }
            catch (KubernetesApiException e)
            {
                _refused.Add($"{secret.Metadata.Namespace}/{secret.Metadata.Name} ({e.Message})");
            }

            if (done > 0 && done % Page == 0)
                await progress($"the tokens of {done} Secrets have been signed again");
        }

        LogSigned(logger, done, _refused.Count);
    }

    /// <summary>
    /// Lists the Secrets whose service-account token was signed by a retired key and must be re-signed. Signatures are verified, so that
    /// nobody can get forged claims signed by writing them to a Secret.
    /// </summary>
    private async IAsyncEnumerable<(Secret Secret, LegacyServiceAccountToken Token)> OldAsync(
        RotationContext context,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        var retired = context.Signers.ServiceAccounts.RetiredPublicKeys;
        string? page = null;
        do
        {
            var options = new ListOptions
            {
                FieldSelector = $"type={LegacyServiceAccountToken.SecretType}",
                Limit = Page,
                Continue = page,
            };
            var list = await client.ListAsync(ResourceTypes.Secrets, null, options, cancellationToken);
            foreach (var secret in list.Items)
            {
                if (LegacyServiceAccountToken.Of(secret) is { } token && retired.Any(pem => IsSignedBy(token, pem)))
                    yield return (secret, token);
            }

            page = list.Metadata.Continue;
        } while (!string.IsNullOrEmpty(page));

        static bool IsSignedBy(LegacyServiceAccountToken token, string pem)
        {
            using var key = ServiceAccountPublicKey.FromPem(pem);
            return token.IsSignedBy(key);
        }
    }

    [LoggerMessage(2220, LogLevel.Information, "Signed the tokens of {Count} Secrets again; {Refused} failed.")]
    private static partial void LogSigned(ILogger logger, int count, int refused);
}
