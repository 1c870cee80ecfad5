using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Access;
using Cpctl.Pki.Users;

namespace Cpctl.Pki.Tests.Users;

[Trait("Category", "Unit")]
public sealed class UserKubeconfigIssuerTests : IDisposable
{
    private readonly SigningCluster _cluster = new();
    private readonly ImpatientTime _time = new(SigningCluster.Now);

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public async Task Issue_User_IsOneOfTheCallersClusterWithItsOwnKey()
    {
        var issued = await IssueAsync(Jane(groups: ["developers", "testers"]));

        var config = Yaml.Read(issued.Text)!;
        Assert.Equal("https://api.example.org:6443", (string?)config["clusters"]![0]!["cluster"]!["server"]);
        Assert.Equal(_cluster.AuthorityPem, Decode(config["clusters"]![0]!["cluster"]!["certificate-authority-data"]));
        var user = config["users"]![0]!["user"]!;
        using var certificate = X509Certificate2.CreateFromPem(Decode(user["client-certificate-data"]), Decode(user["client-key-data"]));
        var subject = certificate.SubjectName.EnumerateRelativeDistinguishedNames().Select(Text);
        Assert.Equal(["CN=jane", "O=developers", "O=testers"], subject.Order(StringComparer.Ordinal));
        Assert.Equal(SigningCluster.Now.AddHours(8), issued.ExpiresAt);
        Assert.Empty(issued.Bindings);
    }

    [Fact]
    public async Task Issue_User_TellsTheClusterNoKeyAndWritesTheCertificateDown()
    {
        var issued = await IssueAsync(Jane(groups: ["developers"]));

        Assert.DoesNotContain("PRIVATE KEY", _cluster.Api.Everything(), StringComparison.Ordinal);
        Assert.DoesNotContain(
            (string)Yaml.Read(issued.Text)!["users"]![0]!["user"]!["client-key-data"]!,
            _cluster.Api.Everything(),
            StringComparison.Ordinal
        );
        var known = Assert.Single(await new IssuedKubeconfigStore(_cluster.Api, _time).ListAsync(TestContext.Current.CancellationToken));
        Assert.Equal(("jane", issued.ExpiresAt), (known.User, known.ExpiresAt));
        Assert.Equal(["developers"], known.Groups);
    }

    [Fact]
    public async Task Issue_Kubernetes120_TellsTheLifetimeThatTheClusterGave()
    {
        _cluster.BeKubernetes120();

        Assert.Equal(SigningCluster.Now + _cluster.Longest, (await IssueAsync(Jane())).ExpiresAt);
    }

    [Fact]
    public async Task Issue_ClusterRoleTwice_IsOneBindingForThisUserAlone()
    {
        var user = new UserKubeconfigRequest("jane@example.org", [], TimeSpan.FromHours(8)) { ClusterRole = "view" };
        await IssueAsync(user);
        var binding = Assert.Single((await IssueAsync(user)).Bindings);

        Assert.Equal((null, "ClusterRole view"), (binding.Namespace, binding.Role));
        Assert.Equal(["user jane@example.org"], binding.Through);
    }

    [Fact]
    public async Task Issue_RolesOfOthers_AreTold()
    {
        _cluster.Bind("shop", "team", "edit", ("Group", "developers"), ("User", "joe"));
        _cluster.Bind("shop", "joe", "admin", ("User", "joe"), ("ServiceAccount", "jane"));

        var binding = Assert.Single((await IssueAsync(Jane(groups: ["developers"]))).Bindings);

        Assert.Equal(("shop", "team"), (binding.Namespace, binding.Name));
        Assert.Equal(["group developers"], binding.Through);
    }

    [Fact]
    public async Task Issue_NoSuchRole_IsBadInputAndNothingIsWritten()
    {
        _cluster.Api.Writes.Clear();

        var refused = await Assert.ThrowsAsync<CpctlException>(() => IssueAsync(Jane() with { ClusterRole = "viwe" }));

        Assert.Equal(ExitCode.BadInput, refused.Code);
        Assert.Empty(_cluster.Api.Writes);
    }

    [Fact]
    public async Task Issue_NobodySigns_FailsAfterAMinuteAndNamesTheSigner()
    {
        _cluster.IsSigning = false;

        var failed = await Assert.ThrowsAsync<CpctlException>(() => IssueAsync(Jane()));

        Assert.Equal(ExitCode.Failed, failed.Code);
        Assert.Contains("kube-controller-manager", failed.Why, StringComparison.Ordinal);
        Assert.InRange(_time.GetUtcNow() - SigningCluster.Now, TimeSpan.FromSeconds(59), TimeSpan.FromSeconds(70));
    }

    [Fact]
    public async Task Issue_ApprovalMeetsAnotherWrite_IsTriedAgain()
    {
        var refused = 0;
        var signs = _cluster.Api.Refuse;
        _cluster.Api.Refuse = (verb, path) =>
            verb == "replace" && refused++ == 0
                ? new KubernetesApiException(System.Net.HttpStatusCode.Conflict, "Conflict", "modified")
                : signs(verb, path);

        await IssueAsync(Jane());

        Assert.Equal(2, refused);
    }

    [Fact]
    public async Task Issue_KubeconfigWithoutAuthority_TakesTheClustersOwn()
    {
        _cluster.Api.Put(
            ResourceTypes.ConfigMaps,
            new ConfigMap
            {
                Metadata = new ObjectMeta { Name = "cluster-info", Namespace = "kube-public" },
                Data = new Dictionary<string, string>(StringComparer.Ordinal)
                {
                    ["kubeconfig"] =
                        $"clusters: [{{cluster: {{certificate-authority-data: {Convert.ToBase64String(Encoding.UTF8.GetBytes("CA"))}}}}}]",
                },
            }
        );

        var issued = await IssueAsync(Jane(), authority: null);

        Assert.Equal("CA", Decode(Yaml.Read(issued.Text)!["clusters"]![0]!["cluster"]!["certificate-authority-data"]));
    }

    private static UserKubeconfigRequest Jane(string[]? groups = null) => new("jane", groups ?? [], TimeSpan.FromHours(8));

    private static string Decode(JsonNode? data) => Encoding.UTF8.GetString(Convert.FromBase64String((string)data!));

    private static string Text(X500RelativeDistinguishedName part) =>
        $"{(part.GetSingleElementType().Value == "2.5.4.3" ? "CN" : "O")}={part.GetSingleElementValue()}";

    private Task<UserKubeconfig> IssueAsync(UserKubeconfigRequest user) => IssueAsync(user, _cluster.AuthorityPem);

    private Task<UserKubeconfig> IssueAsync(UserKubeconfigRequest user, string? authority) =>
        new UserKubeconfigIssuer(_cluster.Api, _time).IssueAsync(
            user,
            new ClusterConnectionConfig
            {
                Endpoints = [new Uri("https://api.example.org:6443"), new Uri("https://127.0.0.1:6443")],
                AuthorityPem = authority,
                BearerToken = "mine",
            },
            server: null,
            TestContext.Current.CancellationToken
        );
}
