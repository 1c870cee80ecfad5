using Cpctl.Etcd.Client;
using static System.Threading.CancellationToken;

namespace Cpctl.Simulation.Contracts;

/// <summary>The behaviour of etcd on which the product's safety depends. The model and real etcd must give the same transcript.</summary>
internal static class EtcdContract
{
    private const string Nowhere = "https://127.0.0.1:1";
    private static readonly byte[] Value = [1];

    public static async Task RunAsync(Stage stage)
    {
        StagedMember a = new(stage, "a"),
            b = new(stage, "b"),
            c = new(stage, "c");
        using EtcdMemberClient atA = a.Connect(),
            atB = b.Connect(),
            atC = c.Connect();
        a.Start("a");
        await stage.PersistAsync(() => atA.ProbeAsync(None));
        await KeysAsync(stage, atA);

        var (idA, idB, idC) = ((await atA.StatusAsync(None)).MemberId, (await atA.AddLearnerAsync(b.Peer, None)).Id, 0UL);
        await stage.SeeAsync("list with an unstarted learner", NamesAsync(atA.MembersAsync(None)));
        await stage.SeeAsync("add a URL that is in use", atA.AddLearnerAsync(a.Peer, None));
        await stage.SeeAsync("add a second learner", atA.AddLearnerAsync(c.Peer, None));
        await stage.SeeAsync("promote an unstarted learner", atA.PromoteAsync(idB, None));
        await stage.SeeAsync("promote a voter", atA.PromoteAsync(idA, None));
        await stage.SeeAsync("promote a stranger", atA.PromoteAsync(1, None));
        await stage.SeeAsync("remove a stranger", atA.RemoveAsync(1, None));
        await stage.SeeAsync("remove the only voter", atA.RemoveAsync(idA, None));

        var joined = stage.Time.GetTimestamp();
        b.Start("b", a);
        await stage.UntilAsync(async () => await atB.GetFromThisMemberAsync("last", None) is not null);
        await AskAsync(stage, "learner", atB);
        await stage.SeeAsync("move the leader to a learner", atA.MoveLeaderAsync(idB, None));
        await stage.PersistAsync(() => atA.PromoteAsync(idB, None));
        await stage.PersistAsync(async () => idC = (await atA.AddLearnerAsync(c.Peer, None)).Id);
        stage.Note("an addition waits until voters are connected for 5 s", stage.Time.GetElapsedTime(joined).TotalSeconds >= 5);
        await stage.UntilAsync(async () => await atB.GetAsync("lease", None) is null);

        c.Start("c-removed", a, b);
        await stage.PersistAsync(() => atC.StatusAsync(None));
        await atA.RemoveAsync(idC, None);
        await stage.SeeAsync("exit code of a removed member", c.EndedAsync());
        await stage.SeeAsync("remove it again", atA.RemoveAsync(idC, None));
        await stage.PersistAsync(async () => idC = (await atA.AddLearnerAsync(c.Peer, None)).Id);
        await atB.ProbeAsync(None);
        c.Start("c", a, b);
        await stage.PersistAsync(() => atA.PromoteAsync(idC, None));
        await stage.SeeAsync("move the leader at a follower", atB.MoveLeaderAsync(idB, None));
        await stage.SeeAsync("move the leader", atA.MoveLeaderAsync(idB, None));
        stage.Note("the target leads", (await atA.StatusAsync(None)).Leader == idB);

        await stage.PersistAsync(() => atC.PutAsync("acknowledged", Value, None));
        await c.KillAsync();
        c.Start("c-empty", a, b);
        await stage.SeeAsync("exit code of a voter that lost its data", c.EndedAsync());
        await stage.SeeAsync("add while a voter is down", atB.AddLearnerAsync(Nowhere, None));
        await stage.SeeAsync("remove a voter that the quorum needs", atB.RemoveAsync(idA, None));

        await a.KillAsync();
        await stage.UntilAsync(async () => (await atB.StatusAsync(None)).Leader == 0);
        using var hasty = b.Connect(new EtcdTimeouts { Read = TimeSpan.FromSeconds(1.5), Change = TimeSpan.FromSeconds(0.5) });
        await AskAsync(stage, "no quorum", hasty);
        await stage.SeeAsync("no quorum: remove a dead voter", hasty.RemoveAsync(idC, None));
        a.Start("a");
        await stage.PersistAsync(() => atA.ProbeAsync(None));
        stage.Note("a write that found no leader is applied later", await atA.GetAsync("no quorum", None) is not null);
        await stage.SeeAsync("remove a dead voter", atB.RemoveAsync(idC, None));
        await stage.SeeAsync("list at the end", NamesAsync(atA.MembersAsync(None)));
        c.Start("c", a, b);
        await stage.SeeAsync("exit code of a removed member that returns", c.EndedAsync());
    }

    private static async Task KeysAsync(Stage stage, EtcdMemberClient etcd)
    {
        var start = await etcd.PutAsync("first", Value, None);
        foreach (var (what, revision) in new[] { ("absent", 0), ("absent, but present", 0), ("current", start + 1), ("stale", start + 1) })
        {
            var write = await etcd.PutIfUnchangedAsync("key", Value, revision, None);
            stage.Note($"compare with {what}", (write.Succeeded, write.Revision - start));
        }

        var key = (await etcd.GetAsync("key", None))!;
        stage.Note("created, modified, version", (key.CreateRevision - start, key.ModRevision - start, key.Version));
        stage.Note("delete twice", (await etcd.DeleteAsync("key", None), await etcd.DeleteAsync("key", None)));
        stage.Note("revision of an equal value", await etcd.PutAsync("first", Value, None) - start);
        await stage.SeeAsync("watch", WatchAsync(etcd, start, 4));
        await etcd.CompactAsync(start + 2, None);
        await stage.SeeAsync("watch from the compacted revision", WatchAsync(etcd, start + 2, 2));
        await stage.SeeAsync("watch from before it", WatchAsync(etcd, start + 1, 1));
        await stage.SeeAsync("read before it", etcd.RangeAsync("key", null, 1, start + 1, None));
        stage.Note("a deleted key at it", (await etcd.RangeAsync("key", null, 1, start + 2, None)).Values.Count);
        await stage.SeeAsync("compact the future", etcd.CompactAsync(start + 100, None));
        await etcd.PutAsync("last", Value, None);
        await etcd.PutExpiringAsync("lease", Value, TimeSpan.FromSeconds(4), None);
        stage.Note("a key with a lease is there at first", await etcd.GetAsync("lease", None) is not null);
    }

    /// <summary>Notes which calls a member answers that is not a healthy voter.</summary>
    private static async Task AskAsync(Stage stage, string who, EtcdMemberClient etcd)
    {
        var status = await etcd.StatusAsync(None);
        stage.Note($"{who}: learner, has a leader, errors", (status.IsLearner, status.Leader != 0, string.Join(',', status.Errors)));
        stage.Note($"{who}: local read", await etcd.GetFromThisMemberAsync("last", None) is not null);
        await stage.SeeAsync($"{who}: local list", NamesAsync(etcd.RememberedMembersAsync(None)));
        await stage.SeeAsync($"{who}: linearizable read", etcd.ProbeAsync(None));
        await stage.SeeAsync($"{who}: write", etcd.PutAsync(who, Value, None));

        // The kind of failure depends on whether the refusal overtakes the client's first message.
        stage.Note($"{who}: a watch fails", await Stage.FailureOfAsync(WatchAsync(etcd, status.Revision - 1, 1)) is not null);
    }

    private static async Task<string> NamesAsync(Task<MemberList> list) =>
        string.Join(' ', (await list).Members.Select(one => (one.Name, one.IsLearner, one.ClientUrls.Count)).Order());

    private static async Task<string> WatchAsync(EtcdMemberClient etcd, long after, int count)
    {
        var changes = await etcd.WatchAllAsync(after, None).SelectMany(batch => batch.Changes).Take(count).ToListAsync(None);
        return string.Join(' ', changes.Select(one => (one.Revision - after, one.IsDeletion)));
    }
}
