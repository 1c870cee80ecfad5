using Cpctl.Api.Contract;
using Cpctl.NodeLocal.Cri;

namespace Cpctl.NodeLocal.Registries;

/// <summary>Pulls images through the node's container runtime, with the credentials that the kubelet uses.</summary>
/// <param name="credentials">
/// A file in the format of Docker's config.json. When it is absent or can't be read, images are pulled without credentials, as the kubelet
/// does.
/// </param>
public sealed class ImagePuller(ICri cri, string credentials)
{
    /// <exception cref="ImagePullException">The registry does not serve the image, or the node can't store it.</exception>
    /// <exception cref="CriException">The runtime does not answer.</exception>
    public async Task PullAsync(string image, CancellationToken cancellationToken)
    {
        var (found, state) = CredentialsFor(image);
        try
        {
            await cri.PullImageAsync(image, found, cancellationToken);
        }
        catch (CriException e) when (!e.IsUnreachable)
        {
            var failure = PullFailure.Of(e.Message, state);
            if (!failure.IsRefusal || found is null || !await TryPublicAsync(image, cancellationToken))
                throw new ImagePullException(failure, e);
        }
    }

    /// <summary>
    /// Pulls the image anonymously and returns whether that worked. Registries reject expired credentials even for public images.
    /// </summary>
    private async Task<bool> TryPublicAsync(string image, CancellationToken cancellationToken)
    {
        try
        {
            await cri.PullImageAsync(image, null, cancellationToken);
            return true;
        }
        catch (CriException)
        {
            return false;
        }
    }

    private (RegistryCredentials? Credentials, string State) CredentialsFor(string image)
    {
        if (!File.Exists(credentials))
            return (null, $"there is no {credentials}");
        try
        {
            var found = DockerConfigCredentials.Read(credentials).For(image);
            return (found, found is null ? $"{credentials} has none for this image" : $"those in {credentials} were refused");
        }
        catch (CpctlException e)
        {
            return (null, $"{credentials} can't be used: {e.Why}");
        }
    }
}
