using System.Security.Cryptography.X509Certificates;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;
using Cpctl.Pki.Credentials;
using Cpctl.Pki.Leaves;
using Cpctl.Pki.Signers;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Pki.Tests.Leaves;

[Trait("Category", "Unit")]
public sealed class LeafIssuerTests : IDisposable
{
    private readonly TestNode _node = new();

    public void Dispose() => _node.Dispose();

    [Fact]
    public void EnsureAll_OnEmptyNode_IssuesEveryLeafAsMissing()
    {
        var outcome = _node.Ensure();

        Assert.All(outcome.Leaves, leaf => Assert.Equal(LeafDefect.Missing, leaf.Found));
        Assert.All(outcome.Leaves, leaf => Assert.Equal(_node.Time.GetUtcNow() + TimeSpan.FromHours(8760), leaf.NotAfter));
    }

    [Fact]
    public void EnsureAll_Repeated_ChangesNothing()
    {
        _node.Ensure();
        var before = Snapshot();

        var outcome = _node.Ensure();

        Assert.False(outcome.Changed);
        Assert.Equal(before, Snapshot());
    }

    [Theory]
    [InlineData(1)]
    [InlineData(-1)]
    public void EnsureAll_ClockIsAnHourOff_IssuesWhatIsValidByTheOthersClocks(int hours)
    {
        var others = _node.Time.GetUtcNow() - TimeSpan.FromHours(hours);

        var outcome = _node.Ensure();

        Assert.All(outcome.Leaves, leaf => Assert.InRange(others, leaf.Certificate!.NotBefore, leaf.Certificate.NotAfter));
    }

    /// <summary>How each defect of the API server's pair is planted, and as what it is found.</summary>
    private static readonly Dictionary<string, (Action<TestNode> Plant, LeafDefect Found)> Defects = new(StringComparer.Ordinal)
    {
        ["missing-key"] = (n => File.Delete(n.ServerKey), LeafDefect.Missing),
        ["missing-certificate"] = (n => File.Delete(n.ServerCertificate), LeafDefect.Missing),
        ["empty-certificate"] = (n => File.WriteAllText(n.ServerCertificate, ""), LeafDefect.Unreadable),
        ["empty-key"] = (n => File.WriteAllText(n.ServerKey, ""), LeafDefect.Unreadable),
        ["truncated-certificate"] = (n => TestNode.Edit(n.ServerCertificate, pem => pem[..200]), LeafDefect.Unreadable),
        ["truncated-key"] = (n => TestNode.Edit(n.ServerKey, pem => pem[..100]), LeafDefect.Unreadable),
        ["garbage"] = (n => File.WriteAllBytes(n.ServerCertificate, [0xff, 0xfe, 0, 1, 2]), LeafDefect.Unreadable),
        ["public-key-for-key"] = (n => File.WriteAllText(n.ServerKey, NewKey().PublicKeyPem()), LeafDefect.Unreadable),
        ["mismatched"] = (n => File.WriteAllText(n.ServerKey, NewKey().ToPem()), LeafDefect.Mismatched),
        ["world-readable-key"] = (n => File.SetUnixFileMode(n.ServerKey, FileModes.Public), LeafDefect.KeyExposed),
        ["group-readable-key"] = (n => File.SetUnixFileMode(n.ServerKey, FileModes.Secret | UnixFileMode.GroupRead), LeafDefect.KeyExposed),
        ["wrong-authority"] = (n => n.Signers = SignerSet.Create(n.Settings, n.Time), LeafDefect.WrongIssuer),
        ["expired"] = (n => n.Time.Advance(n.Settings.LeafValidity + TimeSpan.FromSeconds(1)), LeafDefect.Expired),
        ["not-yet-valid"] = (IssueByAClockAhead, LeafDefect.NotYetValid),
        ["past-80-percent"] = (n => n.Time.Advance(n.Settings.LeafValidity * 0.81), LeafDefect.DueForRenewal),
        ["renew-before"] = (
            n =>
            {
                n.Settings = n.Settings with { RenewBefore = n.Settings.LeafValidity * 0.4 };
                n.Time.Advance(n.Settings.LeafValidity * 0.61);
            },
            LeafDefect.DueForRenewal
        ),
        ["other-address"] = (n => n.Identity = n.Identity with { Ip = "10.0.0.99" }, LeafDefect.WrongNames),
        ["other-algorithm"] = (n => n.Settings = n.Settings with { KeyAlgorithm = KeyAlgorithm.EcdsaP384 }, LeafDefect.WrongKeyAlgorithm),
        ["no-authority-in-chain"] = (n => TestNode.Edit(n.ServerCertificate, TestNode.FirstOf), LeafDefect.IncompleteChain),
        ["truncated-authority-in-chain"] = (n => TestNode.Edit(n.ServerCertificate, pem => pem[..^60]), LeafDefect.IncompleteChain),
    };

    public static TheoryData<string> DefectNames => [.. Defects.Keys];

    [Theory]
    [MemberData(nameof(DefectNames))]
    public async Task EnsureAll_WithDefect_ReissuesAndSaysWhy(string defect)
    {
        _node.Ensure();
        Defects[defect].Plant(_node);

        var found = Assert.Single(_node.Ensure().Leaves, leaf => leaf.Name == "apiserver");

        Assert.Equal(Defects[defect].Found, found.Found);
        Assert.Equal(LeafDefect.None, Assert.Single(_node.Ensure().Leaves, leaf => leaf.Name == "apiserver").Found);
        await VerifyByOpenSsl();
    }

    [Theory]
    [InlineData(1, 0)]
    [InlineData(1, 60)]
    [InlineData(10, 5)]
    [InlineData(10, 600)]
    public void EnsureAll_WithALifeOfMinutes_RenewsInTimeAndNotAtOnce(int minutes, int renewBeforeMinutes)
    {
        _node.Settings = _node.Settings with
        {
            LeafValidity = TimeSpan.FromMinutes(minutes),
            RenewBefore = renewBeforeMinutes == 0 ? null : TimeSpan.FromMinutes(renewBeforeMinutes),
        };
        _node.Ensure();
        Assert.False(_node.Ensure().Changed);

        _node.Time.Advance(_node.Settings.LeafValidity * 0.81);

        Assert.All(_node.Ensure().Leaves, leaf => Assert.Equal(LeafDefect.DueForRenewal, leaf.Found));
    }

    [Fact]
    public void EnsureAll_AfterRename_ReissuesWhatNamesTheNode()
    {
        _node.Ensure();
        _node.Identity = _node.Identity with { Name = "cp9" };

        var changed = _node.Ensure().Leaves.Where(leaf => leaf.Changed).ToDictionary(leaf => leaf.Name, leaf => leaf.Found);

        Assert.Equal(LeafDefect.WrongSubject, changed["kubelet-client"]);
        Assert.Equal(LeafDefect.WrongSubject, changed["agent"]);
        Assert.Equal(LeafDefect.WrongNames, changed["apiserver"]);
        Assert.DoesNotContain("scheduler", changed.Keys);
        Assert.DoesNotContain("admin", changed.Keys);
    }

    [Fact]
    public void EnsureAll_Requested_RenewsThoseWithNewKeysAndNoOthers()
    {
        _node.Ensure();
        var before = Snapshot();

        var outcome = NodeCredentials.EnsureControlPlane(_node.Signers, _node.Settings, _node.Identity, _node.Paths, _node.Time, name =>
            name is "apiserver" or "admin"
        );

        Assert.Equal(["apiserver", "admin"], outcome.Leaves.Where(leaf => leaf.Changed).Select(leaf => leaf.Name));
        Assert.All(outcome.Leaves.Where(leaf => leaf.Changed), leaf => Assert.Equal(LeafDefect.Requested, leaf.Found));
        Assert.NotEqual(before[_node.ServerKey], File.ReadAllText(_node.ServerKey));
        Assert.False(_node.Ensure().Changed);
    }

    [Fact]
    public void EnsureAll_NearTheAuthoritysEnd_DoesNotReissueForNothing()
    {
        _node.Time.Advance(_node.Settings.AuthorityValidity - TimeSpan.FromHours(24));
        _node.Settings = _node.Settings with { RenewBefore = TimeSpan.FromHours(48) };
        Assert.True(_node.Ensure().Changed);

        Assert.False(_node.Ensure().Changed);
    }

    [Fact]
    public void EnsureAll_WritesModesThatOthersCannotRead()
    {
        _node.Ensure();

        foreach (var file in Directory.EnumerateFiles(_node.Paths.Root, "*", SearchOption.AllDirectories))
        {
            var isPublic = file.EndsWith(".crt", StringComparison.Ordinal) || file.EndsWith(".pub", StringComparison.Ordinal);
            if (!isPublic)
                Assert.True(File.GetUnixFileMode(file) == FileModes.Secret, file);
        }

        Assert.Equal(FileModes.SecretDirectory, File.GetUnixFileMode(_node.Paths.SignersDirectory));
    }

    [Fact]
    public void Write_Pair_StaysWholeSeenFromAMountOfTheDirectory()
    {
        _node.Ensure();
        var elsewhere = Path.Combine(_node.Paths.Root, "mounted");
        Directory.Move(_node.Paths.EtcdPkiDirectory, elsewhere); // as a hostPath mount shows it under another path

        using var pair = X509Certificate2.CreateFromPemFile(Path.Combine(elsewhere, "server.crt"), Path.Combine(elsewhere, "server.key"));
        Assert.True(pair.HasPrivateKey);
    }

    private static void IssueByAClockAhead(TestNode node)
    {
        Directory.Delete(node.Paths.PkiDirectory, recursive: true);
        var ahead = new FakeTimeProvider(node.Time.GetUtcNow() + TimeSpan.FromDays(30));
        NodeCredentials.EnsureControlPlane(node.Signers, node.Settings, node.Identity, node.Paths, ahead);
    }

    private static PrivateKey NewKey() => PrivateKey.Create(KeyAlgorithm.EcdsaP256);

    private Dictionary<string, string> Snapshot() =>
        Directory
            .EnumerateFiles(_node.Paths.Root, "*", SearchOption.AllDirectories)
            .ToDictionary(file => file, File.ReadAllText, StringComparer.Ordinal);

    private async Task VerifyByOpenSsl()
    {
        var authority = _node.PkiFile("ca.crt");
        await OpenSsl.VerifyAsync(
            _node.Time,
            "sslserver",
            "-verify_hostname",
            "kubernetes.default.svc",
            "-CAfile",
            authority,
            _node.ServerCertificate
        );
        await OpenSsl.RunAsync("pkey", "-in", _node.ServerKey, "-noout");
    }
}
