using System.Globalization;
using Cpctl.Agent.Planning;
using Cpctl.Agent.State;
using Cpctl.Etcd.Launch;
using Cpctl.NodeLocal;

namespace Cpctl.Agent.Repair;

/// <summary>Repairs agent-state.json from its spare copy or, failing that, from the journal and the manifests.</summary>
internal sealed class AgentStateRepair(NodePaths paths, NodeIdentity node, FileRepair files)
{
    /// <summary>The text that precedes the revision number in the detail field of a journal entry.</summary>
    private const string RevisionDetail = "revision ";

    public void Run()
    {
        // Prefer the spare copy if it names a desired revision and the main file does not: the main file must then be damaged.
        var condition = files.Keep(
            at => at.AgentStateFile,
            AgentState.Load,
            (own, spare) => own.Desired is not null || spare.Desired is null
        );
        if (condition is FileRepairResult.Sound or FileRepairResult.Restored)
            return;

        var steps = Steps();
        var committed = steps.FindLast(step => step.Text == new ApplyStep.Commit(step.Revision).Text)?.Revision;
        if (condition == FileRepairResult.Missing && committed is null)
            return; // The node is new.

        files.Restore(paths.AgentStateFile, Rebuild(steps, committed ?? Running()).ToBytes());
        FileRepair.UpdateSpare(paths, at => at.AgentStateFile);
    }

    private AgentState Rebuild(List<JournaledStep> steps, long? committed)
    {
        // If the journal's last step is for a revision older than the last commit, that commit was undone, and the older one is LastGood.
        var worked = steps.Count == 0 ? committed : steps[^1].Revision;
        var good = committed > worked ? worked : committed;
        var fallBack = steps.FindLast(step => step.Text.StartsWith(FallBackText(step.Revision), StringComparison.Ordinal));
        var failure = fallBack?.Revision > good ? fallBack : null;
        var member = FileRepair.TryLoad(() => MemberIdentity.TryLoad(paths.MembershipFile));
        var hasLeft = File.Exists(paths.LeftMarker);
        return new AgentState
        {
            IsRebuilt = true,
            Desired = worked,
            LastGood = good,
            Highest = StagedRevisionStore.Numbers(paths).Cast<long?>().Max(),
            Failed = committed > worked ? committed : failure?.Revision,
            FailureReason =
                committed > worked ? "the node went back to the previous revision" : failure?.Text[FallBackText(failure.Revision).Length..],
            Epoch = member?.Epoch ?? 1,
            EtcdEndpoints = [.. member?.ClientUrlsOfInitialCluster() ?? []],
            IsLeaving = hasLeft,
            HasLeft = hasLeft,
        };
    }

    private static string FallBackText(long revision) => new ApplyStep.FallBack(revision, null, "").Text;

    /// <summary>The finished steps in the journal, oldest first.</summary>
    private List<JournaledStep> Steps()
    {
        var steps = new List<JournaledStep>();
        foreach (var entry in PhaseJournal.Read(paths.AgentJournal))
        {
            if (
                entry is { State: PhaseJournalState.Done, Step: { } text, Detail: { } detail }
                && detail.StartsWith(RevisionDetail, StringComparison.Ordinal)
                && long.TryParse(detail.AsSpan(RevisionDetail.Length), NumberStyles.None, CultureInfo.InvariantCulture, out var revision)
            )
            {
                steps.Add(new JournaledStep(text, revision));
            }
        }

        return steps;
    }

    /// <summary>The newest staged revision whose manifests and kubelet files are all in place; null if there is none.</summary>
    private long? Running()
    {
        var staged = new StagedRevisionStore(paths, node);
        return StagedRevisionStore
            .Numbers(paths)
            .Select(number => FileRepair.TryLoad(() => staged.TryLoad(number)))
            .FirstOrDefault(revision =>
                revision is not null
                && revision.Pods.All(pod => Holds(paths.Manifest(pod.PodName), pod.Manifest))
                && revision.KubeletFiles.All(file => Holds(paths.At(file.Path), file.Text))
            )
            ?.Number;

        static bool Holds(string path, string text) => File.Exists(path) && ManifestFile.WithoutUid(File.ReadAllText(path)) == text;
    }

    private sealed record JournaledStep(string Text, long Revision);
}
