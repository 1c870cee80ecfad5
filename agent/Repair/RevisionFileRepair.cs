using Cpctl.Agent.Planning;
using Cpctl.Agent.Slots;
using Cpctl.Agent.State;
using Cpctl.Api.Contract.Configuration;
using Cpctl.NodeLocal;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.RevisionStorage;

namespace Cpctl.Agent.Repair;

/// <summary>
/// Rebuilds the damaged files of a revision on this node's disk from its source, revision.json. The last good revision's source has a spare
/// copy, because the node must be able to run it without an API. A revision whose source is lost is archived, and the agent fetches it
/// again.
/// </summary>
internal sealed class RevisionFileRepair(NodePaths paths, NodeIdentity node, FileRepair files)
{
    public void Run(IReadOnlyList<ManifestFile> manifests)
    {
        var state = AgentState.Load(paths);
        if (state.LastGood is { } good)
            KeepSource(good);

        foreach (var number in new[] { state.LastGood, state.Desired }.OfType<long>().Distinct())
        {
            var staged = new StagedRevisionStore(paths, node);
            if (!Directory.Exists(paths.Revision(number)))
                continue;

            if (FileRepair.TryLoad(() => staged.TryLoad(number)) is not null)
            {
                staged.CompleteIndex(number);
                continue;
            }

            var source = FileRepair.TryLoad(() => staged.ReadSource(number));
            files.SetAside(paths.Revision(number));
            if (source is not null)
                staged.Stage(source, SlotOf(source, manifests), previous: null);
        }
    }

    private static int SlotOf(Revision revision, IReadOnlyList<ManifestFile> manifests)
    {
        var pod = revision.ComponentRevisions.TryGetValue(ComponentNames.ApiServer, out var number)
            ? StaticPod.ApiServer.PodName(number)
            : null;
        return manifests.FirstOrDefault(manifest => manifest.PodName == pod)?.Slot ?? ApiServerPortSwitch.First;
    }

    private void KeepSource(long number)
    {
        if (!Directory.Exists(paths.Revision(number)))
            DirectoryCreator.Ensure(paths.RevisionsDirectory, FileModes.SecretDirectory);

        files.Keep(at => Path.Combine(at.Revision(number), RevisionsOnDisk.SourceName), at => new RevisionsOnDisk(at).TryRead(number));
        var spares = paths.SparesOf(paths.RevisionsDirectory);
        foreach (var other in StagedRevisionStore.Numbers(spares).Where(other => other != number))
            Directory.Delete(spares.Revision(other), recursive: true);
    }
}
