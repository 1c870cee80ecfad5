using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using Cpctl.DevCluster.Engine;
using Cpctl.DevCluster.Images;
using Cpctl.DevCluster.Nodes;
using DotNet.Testcontainers.Configurations;

namespace Cpctl.DevCluster.Clusters;

/// <summary>
/// The container `registry`: Debian's docker-registry with TLS and a password. If it exists, nodes are created without images, and the
/// cluster's configuration names it as the mirror to pull them from.
/// </summary>
public sealed class ImageRegistry(ClusterSettings settings)
{
    /// <summary>Where a node has the credentials, in the format of Docker's config.json.</summary>
    public const string CredentialsPath = "/etc/cpctl/registry.json";

    /// <summary>Where cpctl puts containerd's settings for the registry; without them a node does not trust it.</summary>
    public const string MirrorFolder = $"/etc/containerd/certs.d/{ImageNames.Repository}";

    private const string User = "nodes";
    private const string Password = "password-of-the-development-cluster";
    private const string Folder = "/etc/docker/registry";

    public string Container => settings.Prefix + "registry";

    public string Address => settings.RegistryAddress;

    public async Task<bool> ExistsAsync(CancellationToken cancellationToken) =>
        await ContainerEngine.FindAsync(Container, cancellationToken) is not null;

    /// <param name="image">The image that the registry's container runs.</param>
    /// <param name="images">The images to push to the registry.</param>
    internal async Task CreateAsync(string image, IReadOnlyList<ImageArchive> images, CancellationToken cancellationToken)
    {
        var archives = Path.GetDirectoryName(images[0].Path)!;
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        await ContainerEngine
            .NewContainer(image)
            .WithName(Container)
            .WithHostname("registry")
            .WithNetwork(settings.Network)
            // The second alias makes it the upstream registry too, which containerd tries when the mirror lacks an image.
            .WithNetworkAliases("registry", ImageNames.Repository)
            .WithCreateParameterModifier(parameters => NodeContainer.FixAddress(parameters, settings.Network, Address))
            .WithLabel(ClusterLabels.Cluster, settings.Name)
            .WithBindMount(archives, archives, AccessMode.ReadOnly)
            .WithResourceMapping(Encoding.UTF8.GetBytes(Certificate(key)), new FileInfo($"{Folder}/tls.crt"))
            .WithResourceMapping(Encoding.UTF8.GetBytes(key.ExportPkcs8PrivateKeyPem()), new FileInfo($"{Folder}/tls.key"))
            .Build()
            .StartAsync(cancellationToken);
        // Wait until the registry listens: it writes its own password file at startup.
        await ShellAsync(
            "for i in $(seq 300); do (exec 3<> /dev/tcp/127.0.0.1/443) 2> /dev/null && exit 0; sleep 0.1; done; exit 1",
            cancellationToken
        );
        await SetPasswordAsync(Password, cancellationToken);
        await PushAsync(images, Password, cancellationToken);
    }

    /// <summary>Replaces the registry's password.</summary>
    public Task SetPasswordAsync(string password, CancellationToken cancellationToken = default) =>
        ShellAsync($"htpasswd -Bbc {Folder}/htpasswd {User} {password}", cancellationToken);

    /// <summary>Adds images, or replaces them.</summary>
    public async Task PushAsync(IEnumerable<ImageArchive> images, string password, CancellationToken cancellationToken = default)
    {
        foreach (var image in images)
        {
            var name = image.Name[(image.Name.IndexOf('/', StringComparison.Ordinal) + 1)..];
            await ShellAsync(
                $"skopeo copy --quiet --preserve-digests --dest-tls-verify=false --dest-creds {User}:{password} oci-archive:{image.Path} docker://{Address}/{name}",
                cancellationToken
            );
        }
    }

    /// <summary>Runs a bash command in the registry's container, which stores its data in /var/lib/registry.</summary>
    public Task<string> ShellAsync(string script, CancellationToken cancellationToken = default) =>
        new ContainerExec(Container, "bash", "-c", script).OutputAsync(cancellationToken);

    /// <summary>Returns the registry's entry for <c>spec.registries</c>.</summary>
    public async Task<JsonObject> SettingsAsync(CancellationToken cancellationToken = default) =>
        new()
        {
            ["host"] = ImageNames.Repository,
            ["mirrors"] = new JsonArray($"https://{Address}"),
            ["ca"] = await ShellAsync($"cat {Folder}/tls.crt", cancellationToken),
        };

    /// <summary>Writes the registry's credentials to a file on a node.</summary>
    internal static Task IntroduceAsync(Node node, CancellationToken cancellationToken) =>
        node.WriteFileAsync(CredentialsPath, Credentials(Password), cancellationToken);

    /// <summary>Returns credentials in the format of Docker's config.json.</summary>
    public static string Credentials(string password)
    {
        var auth = Convert.ToBase64String(Encoding.UTF8.GetBytes($"{User}:{password}"));
        return new JsonObject
        {
            ["auths"] = new JsonObject { [ImageNames.Repository] = new JsonObject { ["auth"] = auth } },
        }.ToJsonString();
    }

    private string Certificate(ECDsa key)
    {
        var now = TimeProvider.System.GetUtcNow();
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Parse(Address));
        names.AddDnsName(ImageNames.Repository);
        var request = new CertificateRequest("CN=registry", key, HashAlgorithmName.SHA256) { CertificateExtensions = { names.Build() } };
        using var certificate = request.CreateSelfSigned(now.AddHours(-1), now.AddYears(1));
        return certificate.ExportCertificatePem() + "\n";
    }
}
