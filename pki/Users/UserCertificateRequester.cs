using System.Net;
using System.Security.Cryptography;
using System.Text;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Resilience;
using Cpctl.Pki.Joining;
using Cpctl.Pki.Leaves;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Users;

/// <summary>
/// Has the cluster sign a user's certificate: creates, approves and fetches the request with the caller's permissions. The private key is
/// never sent.
/// </summary>
internal sealed class UserCertificateRequester(IKubernetesClient client, TimeProvider time)
{
    private const string Signer = "kubernetes.io/kube-apiserver-client";

    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(250);

    /// <summary>
    /// How long to wait for the signed certificate. The controller manager signs within a second, and fails over within half a minute.
    /// </summary>
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);

    /// <returns>The certificate, PEM.</returns>
    /// <exception cref="CpctlException">The signer refused the request (exit code 3), or did not sign it in time (1).</exception>
    internal async Task<string> SignAsync(UserKubeconfigRequest user, PrivateKey key, CancellationToken cancellationToken)
    {
        var request = await SubmitAsync(user, key, cancellationToken);
        var answers = new CsrResponder(client, time);
        var started = time.GetTimestamp();
        while (true)
        {
            try
            {
                request = await answers.ApproveAsync(request, JoinDecision.Approve($"kubeconfig of user {user.Name}"), cancellationToken);
                var remedy = $"`kubectl describe csr {request.Metadata.Name}` shows who refused it.";
                if (CsrResponder.Certificate(request, "the cluster does not sign this certificate", _ => remedy) is { } certificate)
                    return certificate;
            }
            catch (Exception e) when (IsPassing(e) && time.GetElapsedTime(started) < Limit)
            {
                // Ignore the error: the loop reads the CertificateSigningRequest again.
            }

            if (time.GetElapsedTime(started) >= Limit)
                throw Unsigned(request.Metadata.Name);

            await Task.Delay(Poll, time, cancellationToken);
            request = await ReadAsync(request, started, cancellationToken);
        }
    }

    internal Task<CertificateSigningRequest> SubmitAsync(UserKubeconfigRequest user, PrivateKey key, CancellationToken cancellationToken) =>
        client.CreateAsync(ResourceTypes.CertificateSigningRequests, ToObject(user, key), cancellationToken);

    private static CertificateSigningRequest ToObject(UserKubeconfigRequest user, PrivateKey key) =>
        new()
        {
            Metadata = new ObjectMeta { Name = $"cpctl-kubeconfig-{RandomNumberGenerator.GetHexString(10, lowercase: true)}" },
            Spec = new CertificateSigningRequestSpec
            {
                Request = Encoding.ASCII.GetBytes(
                    key.Request(DistinguishedName.OfMember(user.Name, user.Groups)).CreateSigningRequestPem() + "\n"
                ),
                SignerName = Signer,
                Usages = NodeCsrBuilder.Usages(LeafKeyUsage.Client),
                ExpirationSeconds = (int)user.Life.TotalSeconds,
            },
        };

    private static CpctlException Unsigned(string? name) =>
        new(
            ExitCode.Failed,
            "the cluster has not signed the certificate",
            $"CertificateSigningRequest {name} is approved, but kube-controller-manager did not answer it within a minute",
            "Check kube-controller-manager with `cpctl status`, then run the same command again."
        );

    private static bool IsPassing(Exception exception) =>
        TransientApiErrorClassifier.Is(exception) || exception is KubernetesApiException { Status: HttpStatusCode.Conflict };

    /// <summary>
    /// Fetches the CertificateSigningRequest's current state. On a temporary error it returns the given object, so that the caller keeps
    /// polling.
    /// </summary>
    private async Task<CertificateSigningRequest> ReadAsync(
        CertificateSigningRequest request,
        long started,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await client.GetAsync(ResourceTypes.CertificateSigningRequests, null, request.Metadata.Name!, cancellationToken);
        }
        catch (Exception e) when (IsPassing(e) && time.GetElapsedTime(started) < Limit)
        {
            return request;
        }
    }
}
