using System.Text;
using Cpctl.Api.Contract;
using Cpctl.NodeLocal;
using Cpctl.Pki.Credentials;
using Cpctl.Pki.Signers;
using Cpctl.Workstation.Apply;
using Cpctl.Workstation.Files;
using Cpctl.Workstation.Hosts;
using Cpctl.Workstation.Tests.Hosts;

namespace Cpctl.Workstation.Tests.Apply;

/// <summary>What apply and recover believe of a host: its role, and its kubeconfig.</summary>
[Trait("Category", "Unit")]
public sealed class HostCATrustRulesTests : IDisposable
{
    private static readonly PkiSettings Settings = new() { Endpoint = "lb:6443" };
    private static readonly SignerSet Ours = SignerSet.Create(Settings, TimeProvider.System);
    private static readonly SignerSet Other = SignerSet.Create(Settings, TimeProvider.System);

    private readonly DirectoryInfo _folder = TemporaryFolder.CreateInMemory();
    private readonly List<string> _warnings = [];

    private string Stored => Path.Combine(_folder.FullName, "cluster.kubeconfig");

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Role_APromotedWorker_IsProvedByTheKubeconfigOrByAControlPlaneHost(bool hasKubeconfig)
    {
        var spare = Host("w1", NodeRole.Worker, Files(Ours, "w1"));
        Assert.False(spare.IsControlPlane);

        if (hasKubeconfig)
            HostCATrustRules.VerifyPromotions([spare], [Ours.Cluster.Active.Pin]);
        else
            HostCATrustRules.VerifyPromotions([spare, Host("cp1", NodeRole.ControlPlane, Files(Ours, "cp1"))], []);

        Assert.Equal((true, null), (spare.IsControlPlane, spare.Failure));
    }

    [Theory]
    [InlineData("nothing")]
    [InlineData("an unfinished bootstrap")]
    [InlineData("another node's identity")]
    [InlineData("a worker's identity")]
    [InlineData("the certificate without its key")]
    [InlineData("another CA's certificate beside our CA")]
    public void Role_AWorkerSaysItIsNone_StaysAWorkerAndFails(string shows)
    {
        var files = Files(shows.StartsWith("another CA", StringComparison.Ordinal) ? Other : Ours, "w1");
        if (shows == "a worker's identity")
        {
            var demoted = Identity("w1") with { Role = NodeRole.Worker };
            DemotedNodeCredentialCleaner.Issue(Ours, Settings, demoted, "uid", files, TimeProvider.System);
        }
        var facts = shows switch
        {
            "nothing" => "agent-certificate=?\nagent-key=",
            "an unfinished bootstrap" => "begun=bootstrap",
            "the certificate without its key" => $"agent-key={Encoded(Files(Ours, "w2"), "agent.key")}",
            _ => $"authorities={Encoded(Files(Ours, "cp1"), "ca.crt")}",
        };
        var worker = Host("w1", NodeRole.Worker, shows == "another node's identity" ? Files(Ours, "cp1") : files, facts);

        HostCATrustRules.VerifyPromotions([worker], [Ours.Cluster.Active.Pin]);

        Assert.Equal((false, ExitCode.Refused), (worker.IsControlPlane, worker.Failure?.Code));
    }

    [Fact]
    public void Role_AWorkerHasTheIdentityOfAnUnknownCA_StopsTheCommandUnlessAControlPlaneNodeIsLeft()
    {
        var worker = Host("w1", NodeRole.Worker, Files(Other, "w1"));

        Assert.Throws<CpctlException>(() => HostCATrustRules.VerifyPromotions([worker], [Ours.Cluster.Active.Pin]));
        HostCATrustRules.VerifyPromotions([worker, Host("cp1", NodeRole.ControlPlane, Files(Ours, "cp1"))], []);

        Assert.Equal((false, ExitCode.Refused), (worker.IsControlPlane, worker.Failure?.Code));
    }

    [Fact]
    public void Authorities_OneOfThreeNodesHasAnother_ItIsNotTrusted()
    {
        RemoteHost[] hosts =
        [
            Host("cp1", NodeRole.ControlPlane, Files(Other, "cp1")),
            Host("cp2", NodeRole.ControlPlane, Files(Ours, "cp2")),
            Host("cp3", NodeRole.ControlPlane, Files(Ours, "cp3")),
            Host("w1", NodeRole.Worker, Files(Other, "w1")),
        ];

        Assert.Equal([Ours.Cluster.Active.Pin], HostCATrustRules.Authorities(hosts, []));
    }

    /// <param name="cluster">The CAs of the control plane, the signing one first: o is the old CA, and n the new one.</param>
    [Theory]
    [InlineData("o", "o", true, false)]
    [InlineData("o", "n", true, true)] // the backup is from before a rotation
    [InlineData("o", "n", false, true)] // and the recovery was interrupted
    [InlineData("o", "no", true, true)] // the disaster came during the rotation
    [InlineData("on", "n", true, true)] // the backup was made during the rotation
    [InlineData("on", "o", false, false)]
    [InlineData("n", "no", false, false)]
    [InlineData("o", "", true, false)] // the agent repairs a missing file
    [InlineData("", "o", true, false)]
    public void Workers_ByTheirCAs_MustJoinAgain(string cluster, string worker, bool isRestored, bool mustJoin)
    {
        var files = Files(Ours, "cp1");
        var apiHost = Host("cp1", NodeRole.ControlPlane, files, Authorities(cluster));
        RemoteHost[] hosts =
        [
            apiHost,
            Host("cp2", NodeRole.ControlPlane, files, Authorities(worker)),
            Host("w1", NodeRole.Worker, files, Authorities(worker)),
        ];

        Assert.Equal(
            mustJoin ? "w1" : "",
            string.Concat(HostCATrustRules.WorkersWithoutCA(hosts, apiHost, isRestored).Select(host => host.Name))
        );

        static string Authorities(string letters) =>
            $"authorities={Base64(string.Concat(letters.Select(letter => (letter == 'o' ? Ours : Other).Cluster.Bundle)))}";
    }

    [Theory]
    [InlineData("  user:\n", "    exec: {command: /bin/true, apiVersion: client.authentication.k8s.io/v1}\n")]
    [InlineData("  user:\n", "    auth-provider: {name: oidc}\n    tokenFile: /etc/hostname\n")]
    [InlineData("  cluster:\n", "    proxy-url: http://proxy.example\n    insecure-skip-tls-verify: true\n")]
    [InlineData("preferences: {}\n", "extensions: [{name: x}]\n")]
    public void Kubeconfig_HasFurtherFields_IsStoredWithoutThem(string after, string added)
    {
        var genuine = AdminConf(Ours);
        Assert.Contains(after, genuine, StringComparison.Ordinal);

        Store(genuine.Replace(after, after + added, StringComparison.Ordinal), Ours);

        Assert.Equal(genuine, File.ReadAllText(Stored));
        Assert.Empty(Store(genuine, Ours));
        Assert.Empty(_warnings);
    }

    [Fact]
    public void Kubeconfig_HasAForeignCAFirst_IsStoredWithoutIt()
    {
        var genuine = AdminConf(Ours);

        Store(
            genuine.Replace(Base64(Ours.Cluster.Bundle), Base64(Other.Cluster.Bundle + Ours.Cluster.Bundle), StringComparison.Ordinal),
            Ours
        );

        Assert.Equal(genuine, File.ReadAllText(Stored));
    }

    [Theory]
    [InlineData("client-key-data", "client-key", "no client certificate")]
    [InlineData("https://", "http://", "not an https address")]
    [InlineData("clusters:", "clusters: 1\nothers:", "not an https address")]
    [InlineData("kind: Config", "kind: [", "not YAML")]
    [InlineData("kind", "kind", "not signed by the cluster's CA")]
    public void Kubeconfig_IsMalformedOrOfAnotherCA_LeavesTheStoredOne(string old, string replacement, string why)
    {
        Store(AdminConf(Ours), Ours);

        Store(AdminConf(Other).Replace(old, replacement, StringComparison.Ordinal), Ours);

        Assert.Contains(why, Assert.Single(_warnings), StringComparison.Ordinal);
        Assert.Equal(Ours.Cluster.Active.Pin.Value, KubeconfigFile.AuthorityOf(Stored));
    }

    [Fact]
    public void Kubeconfig_AfterARotation_IsReplacedAndBothPinsAreNamed()
    {
        Store(AdminConf(Ours), Ours);

        Store(AdminConf(Other), Other);

        Assert.Contains(
            $"from {Ours.Cluster.Active.Pin} to {Other.Cluster.Active.Pin}",
            Assert.Single(_warnings),
            StringComparison.Ordinal
        );
        Assert.Equal([Other.Cluster.Active.Pin], KubeconfigFile.PinsOf(Stored));
    }

    [Fact]
    public void Kubeconfig_TheUserCorrectsItsServer_IsRecognisedAndStays()
    {
        var chosen = new KubeconfigServer("https://public:6443", "kubernetes");
        Store(AdminConf(Ours), Ours, chosen);
        Assert.Equal(chosen, KubeconfigFile.ServerOf(File.ReadAllText(Stored)));
        var corrected = File.ReadAllText(Stored).Replace("public:6443", "tunnel:16443", StringComparison.Ordinal);
        File.WriteAllText(Stored, corrected);

        var edited = KubeconfigFile.ServerOf(corrected)!;

        Assert.True(edited.IsEdited);
        Assert.Empty(Store(AdminConf(Ours), Ours, edited));
        Assert.Equal(corrected, File.ReadAllText(Stored));
    }

    private static NodeIdentity Identity(string name) => new(name, "10.0.0.1", NodeRole.ControlPlane, Guid.Empty, Settings.Endpoint);

    private static string Base64(string text) => Convert.ToBase64String(Encoding.UTF8.GetBytes(text));

    private static string Encoded(NodePaths files, string name) => Base64(File.ReadAllText(Path.Combine(files.PkiDirectory, name)));

    /// <summary>A host whose own files say that it is a control-plane node.</summary>
    private static RemoteHost Host(string name, NodeRole inFile, NodePaths files, string facts = "")
    {
        var printed = $$"""
            node={"name":"{{name}}","ip":"10.0.0.1","role":"control-plane","endpoint":"lb:6443"}
            authorities={{Encoded(files, "ca.crt")}}
            agent-certificate={{Encoded(files, "agent.crt")}}
            agent-key={{Encoded(files, "agent.key")}}
            {{facts}}
            """;
        return new(new HostEntry(name, inFile), new SilentProgress()) { Facts = HostSurveyResult.Parse(printed, DateTimeOffset.UnixEpoch) };
    }

    private NodePaths Files(SignerSet signers, string node)
    {
        var paths = new NodePaths(_folder.CreateSubdirectory(Path.GetRandomFileName()).FullName);
        NodeCredentials.EnsureControlPlane(signers, Settings, Identity(node), paths, TimeProvider.System);
        return paths;
    }

    private string AdminConf(SignerSet signers) => File.ReadAllText(Files(signers, "cp1").AdminKubeconfig);

    private IEnumerable<string> Store(string received, SignerSet trusted, KubeconfigServer? server = null) =>
        KubeconfigFile.Store(
            Stored,
            received,
            new HashSet<AuthorityPin> { trusted.Cluster.Active.Pin },
            DateTimeOffset.UnixEpoch,
            _warnings.Add,
            server
        );
}
