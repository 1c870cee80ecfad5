using Cpctl.Agent.Endpoint;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;
using Cpctl.TestSupport;

namespace Cpctl.Agent.Tests.Endpoint;

[Trait("Category", "Unit")]
public sealed class ApiServerListFileTests : IDisposable
{
    private static readonly Uri[] First = [new("https://10.0.0.1:6443")];
    private static readonly Uri[] Second = [new("https://10.0.0.2:6443")];

    private readonly NodePaths _paths = new(TemporaryFolder.Create().FullName);
    private readonly ApiServerListFile _file;

    public ApiServerListFileTests() => _file = new ApiServerListFile(_paths);

    [Fact]
    public void Read_WrittenAgain_FollowsIt()
    {
        Assert.Empty(_file.Read());

        ApiServerListFile.Write(_paths, First);
        Assert.Equal(First, _file.Read());

        ApiServerListFile.Write(_paths, Second);
        Assert.Equal(Second, _file.Read());
    }

    [Theory]
    [InlineData("")]
    [InlineData("https://10.0.0.")]
    [InlineData(null)]
    public void Read_DamagedOrGone_KeepsTheLastGoodOne(string? damaged)
    {
        ApiServerListFile.Write(_paths, First);
        Assert.Equal(First, _file.Read());

        File.Delete(_paths.ApiServersFile);
        if (damaged is not null)
            File.WriteAllText(_paths.ApiServersFile, damaged);

        Assert.Equal(First, _file.Read());
    }

    [Fact]
    public void Keep_AClusterWithoutMembers_LeavesTheFile()
    {
        ControlPlane? seen = null;
        var keeper = new ApiServerListFileWriter(_paths, TestSpecs.Node, () => seen, TimeProvider.System);
        ApiServerListFile.Write(_paths, First);

        keeper.Keep();
        seen = new ControlPlane { Spec = TestSpecs.Spec() };
        keeper.Keep();
        Assert.Equal(First, _file.Read());

        var member = new EtcdMemberStatus { ClientURLs = ["https://10.0.0.2:2379"] };
        seen = seen with { Status = new ControlPlaneStatus { Etcd = new EtcdClusterStatus { Members = [member] } } };
        keeper.Keep();
        Assert.Equal([.. Second, .. First], _file.Read());
    }

    public void Dispose() => Directory.Delete(_paths.Root, recursive: true);
}
