using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Install;
using Cpctl.KubeClient.Resilience;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Tests;
using Cpctl.NodeLocal.Tests.Host;

namespace Cpctl.Bootstrap.Tests.Install;

[Trait("Category", "Unit")]
public sealed class ClusterObjectsTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task EnsureFoundation_NamespaceDefaultMayBeMissing_ItExistsBeforeTheRolesInIt(bool exists)
    {
        var (api, time) = (new FakeKubernetes(), TimeProvider.System);
        if (exists)
            api.Put(ResourceTypes.Namespaces, new Namespace { Metadata = new ObjectMeta { Name = "default" } });
        using var node = new TemporaryNode();
        using var journal = new PhaseJournal(node.Paths.BootstrapJournal, time);
        var record = new SavedBootstrapSettings("cp1", "10.0.0.1", new ControlPlane(), new ControlPlane());
        using var installation = new InstallContext(record, journal, node.Paths, new FakeHost(), new FakeCri(), time) { Api = api };

        await new InitialClusterObjects(installation, new ApiStartupRetry(time)).EnsureFoundationAsync(
            TestContext.Current.CancellationToken
        );

        var writes = api.Writes.FindAll(write => write.Contains("/namespaces/default", StringComparison.Ordinal));
        Assert.Equal(exists ? -1 : 0, writes.IndexOf("create /api/v1/namespaces/default"));
        Assert.Contains(writes, write => write.Contains("/roles/", StringComparison.Ordinal));
    }
}
