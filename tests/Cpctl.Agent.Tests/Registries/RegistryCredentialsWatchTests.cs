using System.Text.Json;
using Cpctl.Agent.Registries;
using Cpctl.Agent.State;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Registries;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Registries;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cpctl.Agent.Tests.Registries;

[Trait("Category", "Unit")]
public sealed class RegistryCredentialsWatchTests : IDisposable
{
    private const string Credentials = """{"auths":{"registry.example.org":{"auth":"dTpw"}}}""";

    private readonly DirectoryInfo _root = TemporaryFolder.Create();
    private int _changes;

    private NodePaths Paths => new(_root.FullName);

    private AgentStateStore Memory => field ??= new(Paths);

    public void Dispose() => _root.Delete(recursive: true);

    [Fact]
    public void Apply_ChangedSecret_IsOfferedOnceAndWrittenOnlyWhenTheNodeHasTakenIt()
    {
        var secret = RegistryCredentialsSecret.Of(DockerConfigCredentials.Parse(Credentials)).Deserialize(ApiJson.Default.Secret)!;
        secret.Metadata.ResourceVersion = "7";
        Apply(secret);
        Apply(secret);
        Assert.Equal((1, "7", false), (_changes, Memory.PendingCredentials?.Version, File.Exists(Paths.RegistryCredentialsFile)));

        Memory.Update(state => state with { CredentialsVersion = "7" });
        Apply(secret);
        Assert.Equal("dTpw", DockerConfigCredentials.Read(Paths.RegistryCredentialsFile).For("registry.example.org/etcd:1")?.Auth);

        Apply(null);
        Assert.Equal(new PendingCredentials(null, null), Memory.PendingCredentials);
    }

    [Theory]
    [InlineData("config.json", Credentials)]
    [InlineData(".dockerconfigjson", "no json")]
    [InlineData(".dockerconfigjson", """{"auths":{}}""")]
    public void TakeUp_SecretThatHoldsNone_LeavesTheNodeAsItIs(string key, string text)
    {
        Apply(new Secret { Data = new Dictionary<string, byte[]> { [key] = System.Text.Encoding.UTF8.GetBytes(text) } });
        Assert.Equal(0, _changes);
        Assert.Null(Memory.PendingCredentials!.File);
        Assert.False(File.Exists(Paths.RegistryCredentialsFile));
    }

    private void Apply(Secret? secret) =>
        new RegistryCredentialsWatch(
            new FakeKubernetes(),
            new KubeletRegistryCredentials(Paths, TimeProvider.System),
            Memory,
            () => _changes++,
            TimeProvider.System,
            NullLogger.Instance
        ).Apply(secret);
}
