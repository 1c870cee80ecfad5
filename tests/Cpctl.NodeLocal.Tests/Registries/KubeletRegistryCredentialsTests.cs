using System.Text.Json.Nodes;
using Cpctl.NodeLocal.Registries;

namespace Cpctl.NodeLocal.Tests.Registries;

[Trait("Category", "Unit")]
public sealed class KubeletRegistryCredentialsTests : IDisposable
{
    private static readonly DockerConfigCredentials Given = DockerConfigCredentials.Parse(
        """{"auths": {"a.example.org": {"auth": "bmV3"}}, "credsStore": "pass"}"""
    );

    private readonly TemporaryNode _node = new();

    private NodePaths Paths => _node.Paths;

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData(null, """{"auths": {"a.example.org": {"auth": "bmV3"}}}""")]
    [InlineData(
        """{"auths": {"a.example.org": {"auth": "b2xk"}, "b.example.org": {"auth": "b3RoZXI="}}, "HttpHeaders": {}}""",
        """{"auths": {"a.example.org": {"auth": "bmV3"}, "b.example.org": {"auth": "b3RoZXI="}}, "HttpHeaders": {}}"""
    )]
    public void Add_Credentials_ReplaceThoseOfTheirRegistryAlone(string? before, string after)
    {
        if (before is not null)
            TemporaryNode.Write(Paths.RegistryCredentialsFile, before);
        Assert.True(Add());
        Assert.False(Add());
        Assert.True(JsonNode.DeepEquals(JsonNode.Parse(after), JsonNode.Parse(File.ReadAllText(Paths.RegistryCredentialsFile))));
        Assert.Equal(FileModes.Secret, File.GetUnixFileMode(Paths.RegistryCredentialsFile));
    }

    [Theory]
    [InlineData("no json")]
    [InlineData("[]")]
    public void Add_FileThatNobodyCanRead_IsArchived(string before)
    {
        TemporaryNode.Write(Paths.RegistryCredentialsFile, before);
        Assert.True(Add());
        Assert.Equal(before, File.ReadAllText(Assert.Single(Directory.GetFiles(Paths.ArchiveDirectory))));
        Assert.NotNull(DockerConfigCredentials.Read(Paths.RegistryCredentialsFile).For("a.example.org/etcd:1"));
    }

    private bool Add() => new KubeletRegistryCredentials(Paths, TimeProvider.System).Add(Given);
}
