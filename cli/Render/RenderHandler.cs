using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap;
using Cpctl.Bootstrap.Install;
using Cpctl.Bootstrap.Nodes;
using Cpctl.Cli.Services;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Host;
using Cpctl.Pki.Credentials;
using Cpctl.Pki.Sealing;
using Cpctl.Pki.Signers;

namespace Cpctl.Cli.Render;

/// <summary><c>cpctl render</c>: writes the files that bootstrap would write, under a given directory instead of "/".</summary>
internal sealed class RenderHandler(CliServices services)
{
    private const string Notice = """
        Written by `cpctl render`. These are the files that `cpctl bootstrap` would create under "/" on the first node, and that its agent would apply as revision 1.

        The CAs, keys and certificates are samples, generated for this directory only. No cluster trusts them.
        Do not copy them to a node: bootstrap generates its own.

        """;

    public async Task RunAsync(string config, string output, string? name, string? ip, CancellationToken cancellationToken)
    {
        var given = await ConfigFile.ReadNewClusterAsync(config, cancellationToken);
        RequireEmpty(output);
        var node = NodeNaming.From(name, ip, services.Host);
        var spec = await CompleteAsync(given, node, cancellationToken);
        var endpoint = spec.ControlPlaneEndpoint!;

        var paths = new NodePaths(output);
        DirectoryCreator.Ensure(paths.Root, FileModes.SecretDirectory);
        var settings = PkiSettings.From(spec, endpoint);
        var signers = SignerSet.Create(settings, services.Time);
        signers.Save(paths);
        SealingKey.LoadOrCreate(paths).Dispose();
        var identity = new NodeIdentity(node.Name, node.Ip, NodeRole.ControlPlane, signers.ClusterId, endpoint)
        {
            SecondIp = node.In(spec, services.Host).SecondIp,
        };
        identity.Save(paths);
        NodeCredentials.EnsureControlPlane(signers, settings, identity, paths, services.Time);
        FirstNodeFiles.Of(spec, identity, paths).WriteAll(paths);
        AtomicFile.Write(Path.Combine(paths.Root, "README.txt"), Notice, FileModes.Public);
        foreach (
            var file in Directory.EnumerateFiles(paths.Root, "*", SearchOption.AllDirectories).Where(IsListed).Order(StringComparer.Ordinal)
        )
        {
            await services.Console.Out.WriteLineAsync(file);
        }
        await services.Console.Error.WriteLineAsync("The certificates are samples: see README.txt in the directory.");
    }

    /// <summary>
    /// Whether a rendered file is listed in the output. A key pair is stored like a Secret volume, behind a "..data" link to a versioned
    /// directory; those two paths are not listed, or each file would appear three times.
    /// </summary>
    private static bool IsListed(string file) => !file.Contains("/..", StringComparison.Ordinal);

    private static void RequireEmpty(string output)
    {
        if (!Path.Exists(output) || (Directory.Exists(output) && !Directory.EnumerateFileSystemEntries(output).Any()))
            return;
        throw new CpctlException(
            ExitCode.BadInput,
            $"{output} is not empty",
            "render writes only to an empty directory, so that it does not mix with other files",
            "Choose another --output, or empty the directory."
        );
    }

    // Fills in the spec's defaults without requiring a container runtime, because rendering must work on any machine.
    private async Task<ControlPlaneSpec> CompleteAsync(ControlPlane given, NodeNaming node, CancellationToken cancellationToken)
    {
        using var cri = new CriClient(services.Paths.RuntimeSocket, services.Time);
        var spec = (await new NewClusterDefaults(cri) { RequiresImage = false }.CompleteAsync(given, node, cancellationToken)).Spec;
        return spec with { Images = spec.Images with { Cpctl = spec.Images.Cpctl ?? $"cpctl:{BuildInfo.Version}" } };
    }
}
