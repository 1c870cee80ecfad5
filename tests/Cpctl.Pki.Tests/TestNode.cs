using Cpctl.NodeLocal;
using Cpctl.Pki.Credentials;
using Cpctl.Pki.Signers;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Pki.Tests;

/// <summary>A node's file system in a temporary directory, with a clock of its own.</summary>
internal sealed class TestNode : IDisposable
{
    internal TestNode(PkiSettings? settings = null)
    {
        Settings = settings ?? new PkiSettings { Endpoint = "lb.example:6443" };
        Signers = SignerSet.Create(Settings, Time);
        Identity = new NodeIdentity("cp1", "10.0.0.11", NodeRole.ControlPlane, Signers.ClusterId, Settings.Endpoint);
    }

    internal FakeTimeProvider Time { get; } = new(new DateTimeOffset(2030, 1, 2, 3, 4, 5, TimeSpan.Zero));

    internal NodePaths Paths { get; } = new(TemporaryFolder.CreateInMemory().FullName);

    internal PkiSettings Settings { get; set; }

    internal SignerSet Signers { get; set; }

    internal NodeIdentity Identity { get; set; }

    internal string ServerCertificate => PkiFile("apiserver.crt");

    internal string ServerKey => PkiFile("apiserver.key");

    public void Dispose() => Directory.Delete(Paths.Root, recursive: true);

    internal CredentialsUpdateResult Ensure() => NodeCredentials.EnsureControlPlane(Signers, Settings, Identity, Paths, Time);

    internal string PkiFile(string name) => Path.Combine(Paths.PkiDirectory, name);

    internal static void Edit(string path, Func<string, string> change) => File.WriteAllText(path, change(File.ReadAllText(path)));

    /// <summary>Returns the first certificate of a PEM chain, with its line break.</summary>
    internal static string FirstOf(string chain) => chain[..(chain.IndexOf("-----END CERTIFICATE-----", StringComparison.Ordinal) + 26)];
}
