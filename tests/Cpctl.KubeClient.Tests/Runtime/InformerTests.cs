using Cpctl.KubeClient.Runtime;
using Cpctl.KubeClient.Tests.Testing;

namespace Cpctl.KubeClient.Tests.Runtime;

[Trait("Category", "Unit")]
public sealed class InformerTests
{
    [Fact]
    public async Task Run_ListsAllPagesBeforeItIsSynced()
    {
        await using var informer = new InformerFixture();
        for (var i = 0; i < 7; i++)
            informer.Server.Put($"m{i}", "x");

        await informer.StartAsync(new InformerOptions { Namespace = FakeApiServer.Namespace, PageSize = 3 });

        Assert.Equal(7, informer.Sut.List().Count);
        Assert.Equal(
            ["list", "list/continue", "list/continue"],
            [await informer.NextRequestAsync(), await informer.NextRequestAsync(), await informer.NextRequestAsync()]
        );
        Assert.Equal("x", informer.Sut.Get(FakeApiServer.Namespace, "m3")!.Data!["value"]);
        Assert.Null(informer.Sut.Get(FakeApiServer.Namespace, "m9"));
    }

    [Fact]
    public async Task Transform_ListedAndWatched_ChangesWhatIsCachedAndRaised()
    {
        await using var informer = new InformerFixture(item =>
            item with
            {
                Data = new Dictionary<string, string> { ["value"] = item.Data!["value"] + "!" },
            }
        );
        informer.Server.Put("a", "1");
        await informer.StartAsync();
        await informer.ExpectAsync(WatchEventType.Added, "a", "1!");
        await informer.WatchOpenAsync();

        informer.Server.Put("a", "2");

        Assert.Equal("1!", (await informer.ExpectAsync(WatchEventType.Modified, "a", "2!")).Previous!.Data!["value"]);
        Assert.Equal("2!", informer.Sut.Get(FakeApiServer.Namespace, "a")!.Data!["value"]);
    }

    [Fact]
    public async Task Watch_RoutineChange_IsCachedAndToldOnlyToWhoAsksForIt()
    {
        await using var informer = new InformerFixture(isRoutine: (_, after) => after.Data!["value"] == "alive");
        List<string> all = [];
        await informer.StartAsync(firstHandler: change => all.Add(change.Object.Data!["value"]));
        await informer.WatchOpenAsync();

        informer.Server.Put("b", "1");
        informer.Server.Put("b", "alive");
        informer.Server.Put("a", "alive");

        await informer.ExpectAsync(WatchEventType.Added, "b", "1");
        await informer.ExpectAsync(WatchEventType.Added, "a", "alive");
        Assert.Equal(["1", "alive", "alive"], all);
        Assert.Equal([("a", "alive"), ("b", "alive")], informer.Sut.List().Select(map => (map.Metadata.Name!, map.Data!["value"])));
    }

    [Fact]
    public async Task TryCatchUp_TheWatchLags_SucceedsOnlyOnceItHasPassedTheServersVersion()
    {
        await using var informer = new InformerFixture();
        for (var i = 0; i < 40; i++)
            informer.Server.Put($"m{i}", "x");
        await informer.StartAsync();
        await informer.WatchOpenAsync();
        Assert.True(await informer.Sut.TryCatchUpAsync(Eventually.Within));

        informer.Server.Delete("m0", silently: true);
        Assert.False(await informer.Sut.TryCatchUpAsync(Eventually.Within));

        informer.Server.Put("m1", "y");
        Assert.True(await informer.Sut.TryCatchUpAsync(Eventually.Within));
        Assert.Equal("y", informer.Sut.Get(FakeApiServer.Namespace, "m1")!.Data!["value"]);
    }

    [Fact]
    public async Task Watch_Changes_ArriveInOrderWithThePreviousState()
    {
        await using var informer = await InformerFixture.WatchingAsync();

        informer.Server.Put("a", "1");
        informer.Server.Put("a", "2");
        informer.Server.Delete("a");

        await informer.ExpectAsync(WatchEventType.Added, "a", "1");
        var modified = await informer.ExpectAsync(WatchEventType.Modified, "a", "2");
        Assert.Equal("1", modified.Previous!.Data!["value"]);
        await informer.ExpectAsync(WatchEventType.Deleted, "a", "2");
        Assert.Empty(informer.Sut.List());
    }

    [Fact]
    public async Task Watch_EndsInGoodOrder_ResumesFromTheLastVersion()
    {
        await using var informer = await InformerFixture.WatchingAsync();
        informer.Server.Put("a", "1");
        await informer.ExpectAsync(WatchEventType.Added, "a", "1");

        informer.Server.EndWatches();
        await informer.RequestAsync("watch from 2");
        informer.Server.Put("a", "2");

        await informer.ExpectAsync(WatchEventType.Modified, "a", "2");
    }

    [Fact]
    public async Task Watch_Bookmark_MovesTheVersionOnWithoutAChange()
    {
        await using var informer = await InformerFixture.WatchingAsync();

        informer.Server.Bookmark();
        informer.Server.Put("a", "1");
        await informer.ExpectAsync(WatchEventType.Added, "a", "1");
        informer.Server.Bookmark();
        informer.Server.EndWatches();

        await informer.RequestAsync("watch from 4");
        Assert.False(informer.Changes.Reader.TryRead(out _));
    }
}
