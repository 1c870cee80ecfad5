using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Cli.Kubeconfig;
using Cpctl.Cli.Terminal;
using Cpctl.KubeClient.Access;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Tests;
using Cpctl.Pki.Tests;
using Cpctl.Pki.Tests.Users;
using Cpctl.Pki.Users;

namespace Cpctl.Cli.Tests.Kubeconfig;

/// <summary>Tests the messages of `cpctl kubeconfig` for an administrator who issues kubeconfigs.</summary>
[Trait("Category", "Unit")]
public sealed class KubeconfigCommandTests : IDisposable
{
    private readonly SigningCluster _cluster = new();
    private readonly TemporaryNode _node = new();
    private readonly ImpatientTime _time = new(SigningCluster.Now);
    private readonly StringWriter _output = new();
    private readonly StringWriter _error = new();

    private CliConsole Console => TestConsole.Of(_output, _error);

    public void Dispose()
    {
        _cluster.Dispose();
        _node.Dispose();
        _output.Dispose();
        _error.Dispose();
    }

    [Fact]
    public async Task User_File_IsForItsOwnerAloneAndTheNextStepIsTold()
    {
        var file = _node.Paths.At("jane.conf");

        await IssueAsync(Jane("developers"), file);

        Assert.Equal(FileModes.Secret, File.GetUnixFileMode(file));
        Assert.Equal("", _output.ToString());
        Assert.All(
            [
                "valid until 2030-01-02 11:04Z",
                "no permissions yet",
                "kubectl create rolebinding jane-edit --clusterrole=edit --user=jane --namespace=default",
            ],
            part => Assert.Contains(part, _error.ToString(), StringComparison.Ordinal)
        );
        Assert.DoesNotContain("--ttl", _error.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task User_ClusterRole_IsToldInPlaceOfTheNextStep()
    {
        await IssueAsync(Jane() with { ClusterRole = "view" });

        Assert.StartsWith("apiVersion: v1\nkind: Config\n", _output.ToString(), StringComparison.Ordinal);
        Assert.Matches("clusterrolebinding/cpctl:user:jane:view +all +ClusterRole view +user jane", _error.ToString());
        Assert.DoesNotContain("no permissions", _error.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task User_ClusterGivesAnotherLifetime_SaysSoAndWhy()
    {
        _cluster.Longest = TimeSpan.FromHours(100);
        await IssueAsync(new UserKubeconfigRequest("jane", [], TimeSpan.FromHours(200)));
        Assert.Contains("shorter than --ttl 200h", _error.ToString(), StringComparison.Ordinal);

        _cluster.BeKubernetes120();
        await IssueAsync(Jane());
        Assert.Contains("longer than --ttl 8h: Kubernetes before 1.22", _error.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task User_FileExists_IsBadInputAndNothingIsIssued()
    {
        var file = TemporaryNode.Write(_node.Paths.At("jane.conf"), "mine");
        _cluster.Api.Writes.Clear();

        var refused = await Assert.ThrowsAsync<CpctlException>(() => IssueAsync(Jane(), file));

        Assert.Equal(ExitCode.BadInput, refused.Code);
        Assert.Equal("mine", File.ReadAllText(file));
        Assert.Empty(_cluster.Api.Writes);
    }

    [Fact]
    public async Task Revoke_User_TellsWhatIsLeft()
    {
        await IssueAsync(Jane("developers") with { ClusterRole = "view" });
        _cluster.Bind("shop", "team", "edit", ("Group", "developers"));
        _output.GetStringBuilder().Clear();

        await new KubeconfigRevokeHandler(_cluster.Api, Console, _time).RunAsync("jane", dryRun: false, Cancellation);

        Assert.Contains(
            "removed clusterrolebinding/cpctl:user:jane:view: ClusterRole view\n",
            _output.ToString(),
            StringComparison.Ordinal
        );
        Assert.Matches("rolebinding/team +shop +ClusterRole edit +group developers", _output.ToString());
        Assert.Contains("valid until 2030-01-02 11:04Z", _output.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task List_Issued_IsForPeopleAndPrograms()
    {
        await IssueAsync(Jane("developers", "testers"));
        _output.GetStringBuilder().Clear();

        await new KubeconfigListHandler(_cluster.Api, Console, _time).RunAsync(OutputFormat.Table, Cancellation);
        Assert.Matches("jane +developers,testers +2030-01-02 03:04Z +2030-01-02 11:04Z", _output.ToString());

        _output.GetStringBuilder().Clear();
        await new KubeconfigListHandler(_cluster.Api, Console, _time).RunAsync(OutputFormat.Json, Cancellation);
        Assert.Equal("2030-01-02T11:04:05Z", (string?)JsonNode.Parse(_output.ToString())!["items"]![0]!["expiresAt"]);
    }

    /// <summary>Asks for eight hours.</summary>
    private static UserKubeconfigRequest Jane(params string[] groups) => new("jane", groups, TimeSpan.FromHours(8));

    private Task<int> IssueAsync(UserKubeconfigRequest user, string? file = null)
    {
        var own = new ClusterConnectionConfig
        {
            Endpoints = [new Uri("https://api.example.org:6443")],
            AuthorityPem = _cluster.AuthorityPem,
        };
        return new KubeconfigIssueHandler(_cluster.Api, own, Console, _time).RunAsync(user, server: null, file, Cancellation);
    }
}
