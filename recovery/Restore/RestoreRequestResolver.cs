using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap;
using Cpctl.Bootstrap.Install;
using Cpctl.Bootstrap.Members;
using Cpctl.Bootstrap.Nodes;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Host;
using Cpctl.NodeLocal.Links;
using Cpctl.Recovery.Restore.TakeOver;

namespace Cpctl.Recovery.Restore;

/// <summary>
/// Decides the cluster configuration and the node identity with which a backup is restored. They come from the backup, from this machine,
/// and from the saved settings of an interrupted restore.
/// </summary>
internal sealed class RestoreRequestResolver(IHost host, ICri cri, NodePaths paths, SpecPatch? patch = null)
{
    /// <summary>Reads the highest epoch and revision at the backup destinations, including those in the restored cluster's spec.</summary>
    public Func<BackupSpec?, Task<RevisionFloor>> ReadFloor { get; init; } = _ => Task.FromResult(RevisionFloor.None);

    /// <param name="backup">A description that uniquely identifies the backup.</param>
    /// <param name="generation">The generation of the backup's CAs and keys.</param>
    /// <param name="old">The running cluster to take over; null if there is none.</param>
    /// <exception cref="CpctlException">
    /// Exit code 2: bad input. Exit code 3: this node has another unfinished command, or the old cluster can't be taken over.
    /// </exception>
    public async Task<BootstrapRequestResolver.BootstrapInput> ResolveAsync(
        RestoreArguments arguments,
        string backup,
        ControlPlaneInSnapshot facts,
        long generation,
        RunningSourceClusterState? old,
        CancellationToken cancellationToken
    )
    {
        var node = NodeNaming.From(arguments.NodeName, arguments.NodeIp, host);
        if (SavedBootstrapSettings.TryLoad(paths) is { } begun && BootstrapJournal.Finished(paths) is null)
        {
            RefuseOther(begun, node, backup);
            RefuseOtherPatch(begun.Restored!.Patch);
            return new BootstrapRequestResolver.BootstrapInput(begun, IsResumed: true, AlreadyDone: null);
        }

        RefuseMember(paths, isBundle: true);

        if (old is not null && NodeTakeOverPreconditions.Objection(facts, generation, old.Facts, node.Name, node.Ip) is { } objection)
            throw objection;
        var spec = OnThisMachine(patch is null ? facts.ControlPlane.Spec : RestorePatch.Apply(patch, facts), facts, node);
        RestoreQuotaCheck.Require(facts.Live, spec.Etcd, "with --patch");
        var image =
            IsPatched("images.cpctl") && spec.Images.Cpctl is { } named
                ? named
                : await ImageAsync(spec.Images.Cpctl, facts.ControlPlane, cancellationToken);
        var controlPlane = new ControlPlane
        {
            Metadata = new ObjectMeta { Name = ControlPlane.OnlyName },
            Spec = spec with { Images = spec.Images with { Cpctl = image } },
        };
        var floor = (await ReadFloor(spec.Backup)).With(facts.Epoch, 0).With(old?.Facts.Epoch ?? 0, old?.Revision ?? 0);
        var restored = new RestoreOrigin(backup, Math.Max(facts.LatestRevision, old?.Facts.LatestRevision ?? 0), floor.Epoch + 1)
        {
            HighestEtcdRevision = floor.Revision,
            TakenOver = old?.TakenOver,
            Patch = patch?.Fields.ToJsonString(),
        };
        var record = new SavedBootstrapSettings(node.Name, node.Ip, facts.ControlPlane, controlPlane, restored)
        {
            SecondIp = node.In(spec, host).SecondIp,
        };
        return new BootstrapRequestResolver.BootstrapInput(record, IsResumed: false, AlreadyDone: null);
    }

    /// <summary>Adapts the spec's API endpoint and virtual IP to this machine, unless --patch sets them.</summary>
    private ControlPlaneSpec OnThisMachine(ControlPlaneSpec spec, ControlPlaneInSnapshot facts, NodeNaming node)
    {
        var isAddressPatched = IsPatched("virtualIP");
        if (!isAddressPatched && !HasVirtualAddress(spec))
            spec = spec with { VirtualIP = null };
        if (IsPatched("controlPlaneEndpoint") && spec.ControlPlaneEndpoint is not null)
            return spec;

        var lost = facts.ControlPlane.Spec.VirtualAddresses.Except(spec.VirtualAddresses, StringComparer.Ordinal);
        var holder =
            (isAddressPatched || spec.ControlPlaneEndpoint is null) && spec.VirtualAddresses is [var address, ..]
                ? node with
                {
                    Ip = address,
                }
                : node;
        return spec with
        {
            ControlPlaneEndpoint = RestoredEndpointResolver.Choose(
                spec.ControlPlaneEndpoint,
                [.. facts.ControlPlaneNodes.Select(old => old.Spec.Ip), .. lost],
                holder.Endpoint(ComponentPorts.ApiServer)
            ),
        };
    }

    private bool IsPatched(string field) => patch?.Names(field) == true;

    /// <summary>
    /// Refuses to resume an unfinished restore with a different --patch. If the option is omitted, the original patch applies.
    /// </summary>
    private void RefuseOtherPatch(string? begun)
    {
        if (patch is null || JsonNode.DeepEquals(patch.Fields, StrictJson.Parse(begun ?? "{}")))
            return;
        throw new CpctlException(
            ExitCode.Refused,
            "this node has an unfinished restore with other settings",
            begun is null ? "it was started without --patch" : "it was started with another patch",
            "To finish it as it was started, run the command without --patch. To use this patch, run `cpctl reset` first."
        );
    }

    /// <summary>
    /// Whether this machine has an interface for each virtual IP of the spec. A cluster restored in another network can't keep them.
    /// </summary>
    private bool HasVirtualAddress(ControlPlaneSpec spec) =>
        spec.VirtualAddresses.All(text =>
            IpAddressRules.TryParse(text, out var address)
            && NetworkLink.Choose(address, spec.VirtualIP!.Interface, host.Links).Link is not null
        );

    // Refuses a machine that is already a node. Call it before preflight, which would hide the real problem behind ports in use.
    public static void RefuseMember(NodePaths paths, bool isBundle)
    {
        if (NodeIdentity.TryLoad(paths) is not { } identity)
            return;
        throw new CpctlException(
            ExitCode.Refused,
            "this machine is already a node",
            $"it is {identity.Name} ({identity.Ip}) of cluster {identity.ClusterId} at {identity.Endpoint}",
            "Restore on a new machine, or run `cpctl reset` on this one first."
                + (isBundle ? " To return this cluster to the backup, run `cpctl restore --in-place` on a control-plane node." : "")
        );
    }

    // Chooses the cpctl image. In order of preference: the old cluster's image if this machine has it, this program's image, or a pull of
    // the old cluster's image. A missing container runtime is left for preflight to report.
    private async Task<string?> ImageAsync(string? old, ControlPlane restored, CancellationToken cancellationToken)
    {
        try
        {
            // Avoid the image of a legacy release: its agent does not recognize this program's temporary etcd, and would never replace it.
            if (LegacyOperatorCheck.Manages(restored))
                return await CpctlImage.FindOtherAsync(cri, BuildInfo.Version, ReleasedImage.OfThisProgram, old, cancellationToken);
            var images = await cri.ListImagesAsync(cancellationToken);
            return old is not null && images.Any(image => image.Tags.Contains(old, StringComparer.Ordinal))
                ? old
                : await CpctlImage.FindAsync(cri, BuildInfo.Version, ReleasedImage.OfThisProgram, cancellationToken);
        }
        catch (CpctlException e) when (LegacyOperatorCheck.Manages(restored))
        {
            throw new CpctlException(
                ExitCode.BadInput,
                e.What,
                $"the backup's image, {old}, is of an earlier release whose agent can't finish this restore, "
                    + "and this machine has no image of this cpctl, or several",
                "Load the image of this cpctl with `cpctl images load FILE`, or set spec.images.cpctl to it with --patch.",
                e
            );
        }
        catch (Exception e) when (e is CriException || (e is CpctlException && old is not null))
        {
            return old;
        }
    }

    internal static void RefuseOther(SavedBootstrapSettings begun, NodeNaming node, string backup)
    {
        var other =
            begun.Restored is not { } restored ? "an installation of a new cluster"
            : restored.Backup != backup ? $"a restore of {restored.Backup}"
            : (begun.NodeName, begun.NodeIp) != (node.Name, node.Ip) ? $"a restore as node {begun.NodeName} ({begun.NodeIp})"
            : null;
        if (other is null)
            return;
        throw new CpctlException(
            ExitCode.Refused,
            "this node has another unfinished command",
            $"{other} was started and is not finished",
            "Finish it with its original command, or abort it with `cpctl reset`."
        );
    }
}
