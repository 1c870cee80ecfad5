using System.Globalization;
using System.Net;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Database;
using Cpctl.Etcd.Restoration;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Access;
using Cpctl.KubeClient.Http;
using Cpctl.NodeLocal;
using Cpctl.Pki.Credentials;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Restore;
using Cpctl.StaticPods.Rendering;
using Microsoft.Extensions.Logging;

namespace Cpctl.Recovery.Drills;

/// <summary>
/// Runs one test restore in a clean directory: restores the data, starts the pods and compares the result with the backup. The caller
/// cleans up.
/// </summary>
internal sealed class RestoreDrillRunner(
    OpenedBundle bundle,
    string token,
    DrillPorts ports,
    DrillFiles files,
    DrillPods pods,
    string address,
    TimeProvider time,
    ILogger logger
)
{
    private const int SampleSize = 50;
    private const int PageSize = 500;

    private static readonly TimeSpan EtcdLimit = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan ApiServerLimit = TimeSpan.FromMinutes(5);

    /// <summary>How long to wait for custom resources, which the API server starts serving later than built-in ones.</summary>
    private static readonly TimeSpan CustomLimit = TimeSpan.FromMinutes(1);

    private readonly DrillEtcd _etcd = new(token, files, ports);
    private readonly DrillApiServer _server = new(token, files, ports, address, bundle.Signers.Encryption.KmsEndpoints);

    /// <exception cref="CpctlException">
    /// Exit code 1: the data differs from the bundle, or a pod does not start. Exit code 3: a required KMS plugin does not respond on this
    /// node.
    /// </exception>
    public async Task<DrillReport> RunAsync(Action<string> report, CancellationToken cancellationToken)
    {
        var (expected, manifest) = await RestoreAsync(null, report, cancellationToken);
        using var client = Client(files.Node.AdminKubeconfig);
        await StartApiServerAsync(client, _server.Manifest(manifest), cancellationToken);
        var read = await ReadSecretsAsync(client, expected.Secrets, cancellationToken);
        if (!bundle.IsOfKubeadm)
            await ReadControlPlaneAsync(client, cancellationToken);
        return new DrillReport(
            bundle.Revision,
            expected.Content.Keys,
            expected.Content.LeasedKeys,
            Hex(expected.Content.Hash),
            expected.Secrets.Count,
            expected.Secrets.Count(secret => secret.EncryptedBy is not null),
            read
        )
        {
            Moment = bundle.Moment?.Derivation,
        };
    }

    /// <summary>Serves the restored data read-only.</summary>
    /// <returns>A client of the API server, which has started to serve custom resources too.</returns>
    /// <exception cref="CpctlException">As <see cref="RunAsync"/>.</exception>
    public async Task<KubernetesClient> ServeAsync(ReadOnlyApiUser access, Action<string> report, CancellationToken cancellationToken)
    {
        var (_, manifest) = await RestoreAsync(access, report, cancellationToken);
        access.Write(_server.Url, bundle.Signers.Cluster.Bundle);
        using var client = Client(access.Kubeconfig);
        await StartApiServerAsync(client, _server.Manifest(manifest, access), cancellationToken);

        // Wait only for these two readiness checks, because the whole of /readyz would also wait until every Secret is readable.
        foreach (var check in (string[])["poststarthook/crd-informer-synced", "autoregister-completion"])
        {
            await pods.UntilAsync(
                "API server with its custom resources",
                _server.PodName,
                CustomLimit,
                token => MissingAsync<string>(async () => await client.GetRawAsync($"/readyz/{check}", token)),
                cancellationToken
            );
        }

        return Client(access.Kubeconfig);
    }

    /// <summary>Restores the data, starts etcd and checks what it serves.</summary>
    /// <returns>The bundle's content, and the manifest of its cluster's API server.</returns>
    private async Task<(DrillExpectedData Expected, string ApiServer)> RestoreAsync(
        ReadOnlyApiUser? readOnly,
        Action<string> report,
        CancellationToken cancellationToken
    )
    {
        if (await KmsAvailability.MissingAsync(bundle.Signers.Encryption, time, cancellationToken) is { } missing)
        {
            throw new CpctlException(
                ExitCode.Refused,
                "a drill can't read the Secrets of the bundle on this node",
                missing,
                "Start the plugin, or run the drill on a control-plane node where it runs."
            );
        }

        report("restoring the data");
        var expected = await Task.Run(() => Build(cancellationToken), cancellationToken);
        var content = RevisionRenderer.Render(
            expected.ControlPlane.Spec,
            new ClusterRenderInputs(bundle.Signers.ClusterId, bundle.Report.Manifest.Cluster.Endpoint, "cpctl")
        );
        report("starting etcd with the restored data");
        using var credentials = Credentials();
        using var member = new EtcdMemberClient(_etcd.Url, credentials);
        await StartEtcdAsync(member, _etcd.Manifest(Manifest(content, ComponentNames.Etcd), readOnly), cancellationToken);
        await CompareAsync(member, expected.Content, cancellationToken);
        await IsolateAsync(member, cancellationToken);
        foreach (var (key, value) in readOnly?.Live.Values ?? [])
            await member.PutAsync(key, value, cancellationToken);
        report("starting an API server");
        return (expected, Manifest(content, ComponentNames.ApiServer));
    }

    private DrillExpectedData Build(CancellationToken cancellationToken)
    {
        var expected = DrillExpectedData.Read(bundle, cancellationToken);
        NodeCredentials.EnsureControlPlane(
            bundle.Signers,
            PkiSettings.From(expected.ControlPlane.Spec, Identity.Endpoint),
            Identity,
            files.Node,
            time
        );

        // For a kubeadm bundle, use its full EncryptionConfiguration: resources other than Secrets may be encrypted too.
        if (bundle.IsOfKubeadm && bundle.File(BundleLayout.EncryptionConfig) is { } keys)
            AtomicFile.Write(files.Node.EncryptionConfigFile, keys, FileModes.Secret);
        RestoredDirBuilder.Build(
            bundle.Snapshot,
            files.Data,
            _etcd.Member,
            new RevisionBump(RestoredDirBuilder.Bump),
            (_, _) => RestoreKeyAction.Keep,
            cancellationToken
        );
        return expected;
    }

    /// <summary>Renders a component's static pod manifest with the address and ports of the test restore.</summary>
    private string Manifest(RevisionContent content, string component) =>
        NodePlaceholders
            .Fill(
                content.Files.Single(file => file.Component == component && file.IsManifest),
                Identity,
                ports.ApiServer,
                componentRevision: 1
            )
            .Text;

    private NodeIdentity Identity =>
        new("drill", "127.0.0.1", NodeRole.ControlPlane, bundle.Signers.ClusterId, bundle.Report.Manifest.Cluster.Endpoint);

    private EtcdCredentials Credentials()
    {
        var own = EtcdCredentialFiles.Agent(files.Node);
        return EtcdCredentials.Load(own.Authority, own.Certificate, own.Key);
    }

    private KubernetesClient Client(string kubeconfig) =>
        new(
            ClusterConnectionConfig.FromKubeconfig(kubeconfig).WithEndpoints([_server.Url]),
            time,
            logger,
            new KubernetesClientOptions { ConnectTimeout = TimeSpan.FromSeconds(2), RequestTimeout = TimeSpan.FromSeconds(20) }
        );

    private async Task StartEtcdAsync(EtcdMemberClient member, string manifest, CancellationToken cancellationToken)
    {
        pods.Start(_etcd.PodName, manifest);
        await pods.UntilAsync(
            "etcd",
            _etcd.PodName,
            EtcdLimit,
            async token =>
            {
                try
                {
                    await member.ProbeAsync(token);
                    return null;
                }
                catch (EtcdException e)
                {
                    return e.Message;
                }
            },
            cancellationToken
        );
    }

    private static async Task CompareAsync(EtcdMemberClient member, ExpectedEtcdContent expected, CancellationToken cancellationToken)
    {
        var (keys, hash) = (await member.CountAsync(cancellationToken), await member.HashNowAsync(cancellationToken));
        if (keys == expected.Keys && hash.Hash == expected.Hash)
            return;
        throw new CpctlException(
            ExitCode.Failed,
            "the restored etcd does not match the bundle",
            string.Create(
                CultureInfo.InvariantCulture,
                $"it serves {keys} keys with hash {Hex(hash.Hash)}; in the bundle they are {expected.Keys} with hash {Hex(expected.Hash)}"
            ),
            "Create another backup. Keep this one and report the problem."
        );
    }

    /// <summary>
    /// Deletes the APIService objects from the test restore's etcd, because they would make its API server call the running cluster. Call
    /// it only after the restored data has been compared with the backup.
    /// </summary>
    private static async Task IsolateAsync(EtcdMemberClient member, CancellationToken cancellationToken)
    {
        EtcdRangePage page;
        do
        {
            page = await member.RangeAsync(WellKnownEtcdKeys.ApiServices, null, PageSize, 0, cancellationToken);
            foreach (var found in page.Values)
                await member.DeleteAsync(found.Key, cancellationToken);
        } while (page.HasMore);
    }

    private async Task StartApiServerAsync(KubernetesClient client, string manifest, CancellationToken cancellationToken)
    {
        pods.Start(_server.PodName, manifest);
        await pods.UntilAsync(
            "API server",
            _server.PodName,
            ApiServerLimit,
            token => MissingAsync(() => client.TryGetAsync(ResourceTypes.Namespaces, null, "kube-system", token)),
            cancellationToken
        );
    }

    private static async Task<int> ReadSecretsAsync(
        KubernetesClient client,
        IReadOnlyList<BackedUpSecret> secrets,
        CancellationToken cancellationToken
    )
    {
        var sample = DrillSecretSampler.Choose(secrets, SampleSize);
        foreach (var secret in sample)
        {
            var found = await ReadAsync(client, secret, cancellationToken);
            if (found?.Metadata.ResourceVersion == secret.Revision.ToString(CultureInfo.InvariantCulture))
                continue;
            throw NotRead(
                secret,
                found is null
                    ? "the API server does not find it"
                    : $"the API server has it as of revision {found.Metadata.ResourceVersion}, and the bundle as of {secret.Revision}",
                null
            );
        }

        return sample.Count;
    }

    private static async Task<Secret?> ReadAsync(KubernetesClient client, BackedUpSecret secret, CancellationToken cancellationToken)
    {
        try
        {
            return await client.TryGetAsync(ResourceTypes.Secrets, secret.Namespace, secret.Name, cancellationToken);
        }
        catch (KubernetesApiException e) when (e.Status == HttpStatusCode.InternalServerError)
        {
            var why = secret.EncryptedBy is { } by
                ? $"the keys in the bundle do not decrypt it, it is encrypted by {by}"
                : "it is not encrypted";
            throw NotRead(secret, $"{why}: {e.Message}", e);
        }
        catch (Exception e) when (e is KubernetesApiException or KubernetesTransportException)
        {
            throw NotRead(secret, e.Message, e);
        }
    }

    private Task ReadControlPlaneAsync(KubernetesClient client, CancellationToken cancellationToken) =>
        pods.UntilAsync(
            "API server with its custom resources",
            _server.PodName,
            CustomLimit,
            token => MissingAsync(() => client.TryGetAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, token)),
            cancellationToken
        );

    /// <returns>Null if the object is served, otherwise the reason why not.</returns>
    private static async Task<string?> MissingAsync<T>(Func<Task<T?>> read)
        where T : class
    {
        try
        {
            return await read() is null ? "it does not find an object of the bundle" : null;
        }
        catch (Exception e) when (e is KubernetesApiException or KubernetesTransportException)
        {
            return e.Message;
        }
    }

    private static CpctlException NotRead(BackedUpSecret secret, string why, Exception? cause) =>
        new(
            ExitCode.Failed,
            $"Secret {secret.Namespace}/{secret.Name} can't be read from the restored data",
            why,
            "A cluster restored from this bundle would not have this Secret. Find an earlier bundle that passes a drill. "
                + "`cpctl certs list` and the condition Degraded show whether encryption keys are being rotated.",
            cause
        );

    private static string Hex(uint hash) => hash.ToString("x", CultureInfo.InvariantCulture);
}
