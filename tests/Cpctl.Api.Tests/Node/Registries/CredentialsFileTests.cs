using Cpctl.Api.Contract;
using Cpctl.Api.Node.Registries;
using Cpctl.Api.Tests.Testing;

namespace Cpctl.Api.Tests.Node.Registries;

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
          "empty.example.org": {}
        } }
        """;

    [Theory]
    [InlineData("registry.example.org/etcd:1", "aG9zdA==")]
    [InlineData("registry.example.org/team/etcd:1", "team")]
    [InlineData("registry.example.org/teamwork/etcd:1", "aG9zdA==")]
    [InlineData("busybox", "hub")]
    [InlineData("registry:5000/cpctl@sha256:5f1e", "port")]
    [InlineData("empty.example.org/etcd:1", null)]
    [InlineData("eu.cloud.example/team/etcd:1", "anywhere")]
    [InlineData("eu.cloud.example/etcd:1", null)]
    [InlineData("a.eu.cloud.example/team/etcd:1", null)]
    [InlineData("registry.example.org.evil.example/etcd:1", null)]
    public void For_Image_TakesTheLongestNameThatFits(string image, string? expected)
    {
        var found = CredentialsFile.Parse(Several).For(image);
        Assert.Equal(expected, found?.Auth ?? found?.Username ?? found?.IdentityToken ?? found?.RegistryToken);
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
        var error = Assert.Throws<CpctlException>(() => CredentialsFile.Read(directory.At("config.json")));
        Assert.Equal(ExitCode.BadInput, error.Code);
        Assert.Contains("\"auths\"", error.Remedy, StringComparison.Ordinal);
    }
}
