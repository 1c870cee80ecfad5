using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.Bootstrap.NodeImages;
using Cpctl.Workstation.Ssh;

namespace Cpctl.Workstation.Hosts;

/// <summary>Copies the cluster file's images and kubelet to running nodes. It restarts nothing: the operator rolls them out.</summary>
/// <param name="version">The version that kubelets should have.</param>
internal sealed class UpgradeStaging(HostSetup setup, string version, DateTimeOffset now, bool isDryRun, Action<RemoteHost, string> warn)
{
    private const string ListImages = """ctr --address "$1" --namespace k8s.io images list""";

    /// <summary>The script that deletes the kubelet binaries that earlier runs staged. Their names end with a UTC timestamp.</summary>
    private const string DeleteStaged = """rm -f "$1"*Z""";

    private readonly string _name = $"{version}-{CompactTime.Seconds(now)}";

    /// <summary>Whether a host lacks one of an archive's images, or has other content under its name. Pure.</summary>
    /// <param name="listed">The output of <c>ctr images list</c>, whose columns begin with name, type and digest.</param>
    public static bool Lacks(string listed, IEnumerable<(string Name, string? Digest)> images)
    {
        var rows = listed.Split('\n').Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries)).Where(row => row.Length > 2);
        var present = rows.ToLookup(row => row[0], row => row[2], StringComparer.Ordinal);
        return images
            .GroupBy(image => image.Name, image => image.Digest, StringComparer.Ordinal)
            .Any(named => !present[named.Key].Any(digest => named.Any(wanted => wanted is null || wanted == digest)));
    }

    /// <param name="hasSource">Whether the node's kubelet comes from spec.kubelet.source of the cluster or its pool.</param>
    public async Task RunAsync(RemoteHost host, bool hasSource, CancellationToken cancellationToken)
    {
        var facts = host.Facts!;
        var isBehind = !hasSource && facts.OwnKubelet is { } own && !EffectiveSpec.IsSame(own, version);
        var list = new RemoteScript(ListImages, facts.Node!.RuntimeSocket ?? RuntimeSockets.Containerd);
        var listed = !setup.Archives.Any() || facts["runtime"] == "crio" ? null : (await host.RunAsync(list, cancellationToken)).Output;
        var archives = setup
            .Archives.Where(archive =>
                (isBehind && archive.Remote == setup.KubeletArchive)
                || (listed is not null && Lacks(listed, ImageArchive.ImagesIn(archive.Local)))
            )
            .ToList();
        await setup.InstallCpctlAsync(host, cancellationToken);
        await setup.UploadAsync(host, archives, cancellationToken);
        if (isBehind)
            await StageKubeletAsync(host, cancellationToken);
        await setup.LoadAsync(host, archives, cancellationToken);
        if (host.Failure is null)
            host.Rest($"node {host.Name}");
    }

    /// <summary>Stages the kubelet. A failure is only recorded, so that the node still gets the images for its rollout.</summary>
    private async Task StageKubeletAsync(RemoteHost host, CancellationToken cancellationToken)
    {
        var (path, delete) = (StagedKubelet.PathOf(_name), new RemoteScript(DeleteStaged, StagedKubelet.PathOf("")));
        try
        {
            var fetch = setup.KubeletScript(host.Facts!, version, path);
            if (!isDryRun)
            {
                await host.RunAsync(delete, cancellationToken);
                await host.DoAsync($"staging kubelet {version}", fetch, cancellationToken);
                var staged = await HostSetup.KubeletVersionAsync(host, path, cancellationToken);
                if (!EffectiveSpec.IsSame(staged, version))
                {
                    await host.RunAsync(delete, cancellationToken);
                    warn(host, $"the kubelet of the file's Hosts is {staged ?? "of no version"}: name one of {version} there");
                    return;
                }

                host.StagedKubelet = _name;
            }

            host.Changes.Add("kubelet");
        }
        catch (CpctlException e) when (e.Code == ExitCode.Failed)
        {
            var remedy = $"Set `kubelet` in the file's Hosts to a kubelet {version}, or spec.kubelet.source.type to None to keep this one.";
            host.Fail(new CpctlException(e.Code, e.What, e.Why, $"{e.Remedy}\n{remedy}", e));
        }
    }
}
