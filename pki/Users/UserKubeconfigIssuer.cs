using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Access;
using Cpctl.Pki.Joining;
using Cpctl.Pki.Leaves;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Users;

/// <summary>Issues kubeconfigs for users, with certificates signed through the cluster's CertificateSigningRequest API.</summary>
public sealed class UserKubeconfigIssuer(IKubernetesClient client, TimeProvider time)
{
    private const string ClusterName = "kubernetes";

    /// <param name="own">The caller's access to the cluster. Its server and CAs are copied, but never its credentials.</param>
    /// <param name="server">Another address for the kubeconfig, an https:// URL; null for the caller's.</param>
    /// <exception cref="CpctlException">Exit code 2 (bad input), 3 (refused) or 1 (failed). No certificate was handed out.</exception>
    public async Task<UserKubeconfig> IssueAsync(
        UserKubeconfigRequest user,
        ClusterConnectionConfig own,
        string? server,
        CancellationToken cancellationToken
    )
    {
        var address = await PrepareAsync(user, own, server, cancellationToken);
        var (bindings, issued) = (new UserRoleBinder(client), new IssuedKubeconfigStore(client, time));
        var authority = own.AuthorityPem
            ?? ClusterInfo.AuthoritiesOf(
                await client.TryGetAsync(ResourceTypes.ConfigMaps, ClusterInfo.Namespace, ClusterInfo.Name, cancellationToken)
            );
        var key = PrivateKey.Create(KeyAlgorithm.EcdsaP256);
        var pem = await new UserCertificateRequester(client, time).SignAsync(user, key, cancellationToken);
        using var certificate = Read(pem);
        var (now, end) = (time.GetUtcNow(), new DateTimeOffset(certificate.NotAfter.ToUniversalTime()));

        // Record the certificate before handing it out, so that revoking the user's access can list all their certificates.
        await issued.AddAsync(
            certificate.GetCertHashString(HashAlgorithmName.SHA256).ToLowerInvariant(),
            new IssuedKubeconfig
            {
                User = user.Name,
                Groups = user.Groups,
                IssuedAt = now,
                ExpiresAt = end,
            },
            cancellationToken
        );
        if (user.ClusterRole is { } role)
            await bindings.GiveAsync(user.Name, role, cancellationToken);

        var text = new KubeconfigRenderer
        {
            ClusterName = ClusterName,
            Server = address,
            User = user.Name,
            Proxy = own.Proxy is { UserInfo: "" } proxy ? proxy.OriginalString : null,
            TlsServerName = own.TlsServerName,
            AuthorityPem = authority,
            CertificatePem = pem,
            KeyPem = key.ToPem(),
        }.ToYaml();
        return new UserKubeconfig(text, now, end, await bindings.ListAsync(user.Name, user.Groups, cancellationToken));
    }

    /// <summary>Tests <see cref="IssueAsync"/> with a dry-run client. Skips approval and signing, which need a stored CSR.</summary>
    /// <returns>The server that the kubeconfig would name.</returns>
    public async Task<string> CheckAsync(
        UserKubeconfigRequest user,
        ClusterConnectionConfig own,
        string? server,
        CancellationToken cancellationToken
    )
    {
        var address = await PrepareAsync(user, own, server, cancellationToken);
        await new UserCertificateRequester(client, time).SubmitAsync(user, PrivateKey.Create(KeyAlgorithm.EcdsaP256), cancellationToken);
        if (user.ClusterRole is { } role)
            await new UserRoleBinder(client).GiveAsync(user.Name, role, cancellationToken);
        return address;
    }

    /// <returns>The API server URL to write into the user's kubeconfig.</returns>
    private async Task<string> PrepareAsync(
        UserKubeconfigRequest user,
        ClusterConnectionConfig own,
        string? server,
        CancellationToken cancellationToken
    )
    {
        if (UserCertificateSubjectPolicy.Objection(user) is { } objection)
            throw objection;

        var address = server ?? AddressOf(own);
        if (user.ClusterRole is { } needed)
            await new UserRoleBinder(client).RequireRoleAsync(needed, cancellationToken);

        await new IssuedKubeconfigStore(client, time).PrepareAsync(cancellationToken);
        return address;
    }

    private static X509Certificate2 Read(string pem)
    {
        try
        {
            return X509Certificate2.CreateFromPem(pem);
        }
        catch (CryptographicException e)
        {
            throw new InvalidDataException($"the certificate that the cluster signed can't be read: {e.Message}", e);
        }
    }

    private static string AddressOf(ClusterConnectionConfig own) =>
        own.Endpoints[0] is { Scheme: "https" } endpoint
            ? endpoint.OriginalString.TrimEnd('/')
            : throw new CpctlException(
                ExitCode.BadInput,
                $"no kubeconfig can be made for {own.Endpoints[0]}",
                "a client certificate works only over https",
                "Specify the API server with --server, for example https://10.0.0.1:6443."
            );
}
