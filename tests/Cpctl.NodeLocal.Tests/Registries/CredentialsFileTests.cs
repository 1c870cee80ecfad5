using Cpctl.Api.Contract;
using Cpctl.Api.Tests.Testing;
using Cpctl.NodeLocal.Registries;

namespace Cpctl.NodeLocal.Tests.Registries;

[Trait("Category", "Unit")]
public sealed class CredentialsFileTests
{
    private const string Several = """
        {"auths": {
          "registry.example.org": {"auth": "aG9zdA=="},
          "registry.example.org/team": {"username": "team", "password": "secret"},
          "https://index.docker.io/v1/": {"identitytoken": "hub"},
          "registry:5000/v2/": {"registrytoken": "port"},
          "*.cloud.example/team": {"username": "anywhere"},
          "Both.example.org:443": {"Auth": "Ym90aA==", "username": "stale"},
          "empty.example.org": {}
        } }
        """;

    [Theory]
    [InlineData("registry.example.org/etcd:1", "aG9zdA==")]
    [InlineData("registry.example.org/team/etcd:1", "team")]
    [InlineData("registry.example.org/teamwork/etcd:1", "aG9zdA==")]
    [InlineData("busybox", "hub")]
    [InlineData("index.docker.io/team/etcd", "hub")]
    [InlineData("registry-1.docker.io/team/etcd", "hub")]
    [InlineData("REGISTRY.example.org:443/etcd:1", "aG9zdA==")]
    [InlineData("registry.example.org:5000/etcd:1", null)]
    [InlineData("both.example.org/etcd:1", "Ym90aA==")]
    [InlineData("registry:5000/cpctl@sha256:5f1e", "port")]
    [InlineData("empty.example.org/etcd:1", null)]
    [InlineData("eu.cloud.example/team/etcd:1", "anywhere")]
    [InlineData("eu.cloud.example/etcd:1", null)]
    [InlineData("a.eu.cloud.example/team/etcd:1", null)]
    [InlineData("registry.example.org.evil.example/etcd:1", null)]
    public void For_Image_TakesTheLongestNameThatFits(string image, string? expected)
    {
        var found = DockerConfigCredentials.Parse(Several).For(image);
        Assert.Equal(expected, found?.Username ?? found?.Auth ?? found?.IdentityToken ?? found?.RegistryToken);
    }

    [Theory]
    [InlineData("gcr.io/team/etcd", "gcloud", "gcr.io")]
    [InlineData("registry:5000/etcd", "pass", "registry:5000")]
    [InlineData("team/etcd", "pass", "https://index.docker.io/v1/")]
    [InlineData("plain.example.org/etcd", null, null)]
    public void HelperFor_Image_PrefersTheRegistrysOwnHelper(string image, string? helper, string? server)
    {
        const string Text = """{"credsStore": "pass", "credHelpers": {"gcr.io": "gcloud", "plain.example.org": ""}}""";
        var found = DockerConfigCredentials.Parse(Text, withHelpers: true).HelperFor(image);
        Assert.Equal((helper, server), (found?.Helper, found?.Server));
    }

    [Theory]
    [InlineData("no json")]
    [InlineData("[]")]
    [InlineData("{}")]
    [InlineData("""{"auths": {"registry.example.org": {}}, "credsStore": "pass"}""")]
    public void Read_NoCredentials_SaysTheForm(string text)
    {
        using var directory = new TempDirectory();
        File.WriteAllText(directory.At("config.json"), text);
        var error = Assert.Throws<CpctlException>(() => DockerConfigCredentials.Read(directory.At("config.json")));
        Assert.Equal(ExitCode.BadInput, error.Code);
        Assert.Contains("\"auths\"", error.Remedy, StringComparison.Ordinal);
    }
}
