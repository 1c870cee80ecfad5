using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.Bootstrap.Nodes;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Host;
using Cpctl.NodeLocal.Registries;
using Cpctl.Pki.Import;
using Cpctl.Pki.Signers;

namespace Cpctl.Bootstrap.Install;

/// <summary>
/// Combines the user's arguments, the machine's defaults and the saved settings of an interrupted run into one installation request.
/// </summary>
public sealed class BootstrapRequestResolver(IHost host, ICri cri, NodePaths paths, TimeProvider time)
{
    /// <param name="Record">The settings to install with.</param>
    /// <param name="IsResumed">Whether an interrupted installation is being resumed.</param>
    /// <param name="AlreadyDone">The message to print when the node is already installed; otherwise null.</param>
    public sealed record BootstrapInput(SavedBootstrapSettings Record, bool IsResumed, string? AlreadyDone)
    {
        /// <summary>The CAs that the user provided.</summary>
        public CaImportResult Provided { get; init; } = CaImportResult.None;

        /// <summary>Preflight checks whose errors are downgraded to warnings.</summary>
        public IReadOnlyList<string> Ignored { get; init; } = [];

        /// <summary>Credentials for registries that the user gave; null when there are none.</summary>
        public DockerConfigCredentials? RegistryCredentials { get; init; }
    }

    /// <exception cref="CpctlException">Exit code 2: bad input. Exit code 3: an installation began with other settings.</exception>
    public async Task<BootstrapInput> ResolveAsync(BootstrapArguments arguments, CancellationToken cancellationToken)
    {
        var provided = Provided(arguments.Authorities);
        var credentials = arguments.RegistryCredentials is { } file ? DockerConfigCredentials.Read(file) : null;
        var given = (await GivenAsync(arguments, cancellationToken)) with
        {
            Authorities = provided.Authorities.ToDictionary(pair => pair.Key.ToString(), pair => pair.Value.Fingerprint),
            HasRegistryCredentials = credentials is not null,
        };
        if (SavedBootstrapSettings.TryLoad(paths) is { } begun && BootstrapJournal.Finished(paths) is null)
        {
            if (arguments.ChecksOnly)
                RefuseDrift(begun.WithoutFiles(), given with { Given = ManifestFileLoader.RemoveFrom(given.Given, begun.Manifests) });
            else
                RefuseDrift(begun, given);
            return new BootstrapInput(begun, IsResumed: true, AlreadyDone: null) { Provided = provided, RegistryCredentials = credentials };
        }

        if (BootstrapJournal.Finished(paths) is { } finished && NodeIdentity.TryLoad(paths) is { } identity)
        {
            RefuseOtherNode(arguments, identity);
            var text =
                $"This node ({identity.Name}) already runs the control plane of cluster {identity.ClusterId} "
                + $"at {identity.Endpoint} since {ReadableTime.Minutes(finished.Time)}. Nothing to do."
                + $"{Environment.NewLine}To change its settings: kubectl edit controlplane cluster{Environment.NewLine}";
            return new BootstrapInput(given, IsResumed: false, text);
        }

        var completion = new NewClusterDefaults(cri) { RequiresImage = !arguments.ChecksOnly, Environment = host.Variable };
        var complete = await completion.CompleteAsync(given.Given, new NodeNaming(given.NodeName, given.NodeIp), cancellationToken);
        return new BootstrapInput(given with { ControlPlane = complete }, IsResumed: false, AlreadyDone: null)
        {
            Provided = provided,
            RegistryCredentials = credentials,
        };
    }

    private CaImportResult Provided(string? directory)
    {
        if (directory is null)
            return CaImportResult.None;
        var import = CaDirectoryReader.Read(directory, time.GetUtcNow());
        return import.Problems.Count == 0
            ? import
            : throw new CpctlException(
                ExitCode.BadInput,
                "these CAs can't be used for the cluster",
                string.Join('\n', import.Problems),
                "Use other CAs, or remove them from the directory: cpctl generates those that are missing. "
                    + "`cpctl certs inspect FILE` describes a certificate. Nothing was changed."
            );
    }

    private async Task<SavedBootstrapSettings> GivenAsync(BootstrapArguments arguments, CancellationToken cancellationToken)
    {
        var node = NodeNaming.From(arguments.NodeName, arguments.NodeIp, host);
        var config = arguments.Config is { } file
            ? await ConfigFile.ReadNewClusterAsync(file, cancellationToken)
            : await DefaultAsync(cancellationToken);
        if (arguments.Image is { } image)
            config = ConfigFile.WithImage(config, image);
        var manifests = await ManifestFileLoader.ReadAsync(arguments.Manifests, cancellationToken);
        config = ManifestFileLoader.AddTo(config, manifests);
        var objects = await ExtraFileReader.ReadAsync(arguments.Objects, cancellationToken);
        if (!arguments.ChecksOnly)
            objects.RequireFor(config.Spec);
        return new SavedBootstrapSettings(node.Name, node.Ip, config, config)
        {
            SecondIp = node.In(config.Spec, host).SecondIp,
            Manifests = manifests,
            Objects = objects,
        };
    }

    private async Task<ControlPlane> DefaultAsync(CancellationToken cancellationToken)
    {
        var version = await KubeletVersionReader.ReadAsync(host, cancellationToken);
        var standard = new ControlPlane { Metadata = { Name = ControlPlane.OnlyName }, Spec = { Version = version ?? "" } };

        // Skip validation if there is no kubelet to read the Kubernetes version from. Preflight reports that and stops the installation.
        return version is null ? standard : ConfigFile.RequireRunnable(standard, "the standard configuration");
    }

    private static void RefuseDrift(SavedBootstrapSettings begun, SavedBootstrapSettings given)
    {
        if (begun.Restored is { } restored)
        {
            throw new CpctlException(
                ExitCode.Refused,
                "this node has an unfinished restore",
                $"it restores {restored.Backup}",
                "Run the same `cpctl restore` command again to continue it, or abort it with `cpctl reset`."
            );
        }

        var drift = begun.DriftTo(given);
        if (drift.Count == 0)
            return;
        throw new CpctlException(
            ExitCode.Refused,
            "this node has an unfinished installation with other settings",
            string.Join('\n', drift),
            "Run bootstrap with the original settings and change them afterwards (kubectl edit controlplane cluster), "
                + "or abort the installation with `cpctl reset`."
        );
    }

    private static void RefuseOtherNode(BootstrapArguments arguments, NodeIdentity identity)
    {
        var isSameAddress = arguments.NodeIp is null || arguments.NodeIp == identity.Ip || arguments.NodeIp == identity.Addresses;
        if ((arguments.NodeName ?? identity.Name) == identity.Name && isSameAddress)
            return;
        throw new CpctlException(
            ExitCode.Refused,
            "this machine is already a control-plane node",
            $"it is {identity.Name} ({identity.Addresses}) of cluster {identity.ClusterId}",
            "To start again with another name or address, run `cpctl reset` first."
        );
    }
}
