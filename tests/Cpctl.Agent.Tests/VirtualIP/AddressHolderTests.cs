using Cpctl.Api.Contract.Status;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Agent.Tests.VirtualIP;

[Trait("Category", "Unit")]
public sealed class AddressHolderTests
{
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(125);

    private readonly FakeTimeProvider _time = new();
    private readonly SharedRecord _etcd = new();
    private readonly SimulatedHolder[] _nodes;

    public AddressHolderTests()
    {
        // Turns go on where the simulation lets them, not on another thread.
        SynchronizationContext.SetSynchronizationContext(null);
        _nodes =
        [
            .. new[] { "cp1", "cp2", "cp3" }.Select(name => new SimulatedHolder(
                name,
                _etcd,
                () => _nodes!.Any(node => node.HasReadyServer),
                _time
            )),
        ];
    }

    [Fact]
    public void Run_AllIsWell_OneNodeKeepsTheAddress()
    {
        Pass(TimeSpan.FromSeconds(1));
        var first = Holder;

        Pass(TimeSpan.FromMinutes(2));

        Assert.NotNull(first);
        Assert.Same(first, Holder);
        Assert.Equal([EventReasons.VirtualIPTaken], _nodes.SelectMany(node => node.Events).Select(progress => progress.Reason));
    }

    [Theory]
    [InlineData(nameof(SimulatedHolder.HasReadyServer), 2)]
    [InlineData(nameof(SimulatedHolder.IsConnected), 2)]
    [InlineData(nameof(SimulatedHolder.IsCutOff), 8)]
    [InlineData(nameof(SimulatedHolder.StandsStill), 8)]
    public void Run_HolderFails_AnotherHasTheAddressInTime(string fault, int seconds)
    {
        var first = Elect();
        Fail(first, fault, isFailing: true);

        Pass(TimeSpan.FromSeconds(seconds));

        Assert.NotNull(Holder);
        Assert.NotSame(first, Holder);
        Fail(first, fault, isFailing: false);
        Pass(TimeSpan.FromSeconds(20));
        Assert.NotSame(first, Holder);
    }

    [Fact]
    public void Run_HolderShutsDown_KeepsTheAddressWhileItsServerListensAndMovesItBeforeTcpRepeats()
    {
        var first = Elect();
        (first.IsDraining, first.HasReadyServer) = (true, false);
        Keeps(first, TimeSpan.FromSeconds(5));

        first.HasRunningServer = false;
        Pass(TimeSpan.FromMilliseconds(900));

        Assert.NotNull(Holder);
        Assert.NotSame(first, Holder);
    }

    [Fact]
    public async Task EndAsync_OfTheHolder_AnotherHasTheAddressAtOnce()
    {
        var first = Elect();

        await first.EndAsync();
        first.StandsStill = true;
        Pass(TimeSpan.FromSeconds(1));

        Assert.NotNull(Holder);
        Assert.NotSame(first, Holder);
    }

    [Fact]
    public void Run_AnotherMachineHasTheAddress_NobodyTakesItAndAllSayWhy()
    {
        foreach (var node in _nodes)
            node.Problem = "another machine has 10.0.0.10: its MAC address is 02:00:00:00:00:01";

        Pass(TimeSpan.FromSeconds(20));

        Assert.Null(Holder);
        Assert.All(_nodes, node => Assert.Equal(node.Problem, node.Status!.Problem));
        Assert.All(_nodes, node => Assert.Equal(EventReasons.VirtualIPProblem, Assert.Single(node.Events).Reason));
    }

    [Fact]
    public void Run_AnotherMachineTakesTheAddressLater_TheHolderKeepsItAndSaysSoOnce()
    {
        var holder = Elect();

        holder.Problem = "another machine has 10.0.0.10: its MAC address is 02:00:00:00:00:01";
        Keeps(holder, TimeSpan.FromMinutes(1));

        Assert.Equal(holder.Problem, holder.Status!.Problem);
        Assert.Single(holder.Events, told => told.Reason == EventReasons.VirtualIPProblem);
        holder.Problem = null;
        Keeps(holder, TimeSpan.FromSeconds(15));
        Assert.Null(holder.Status!.Problem);
    }

    [Fact]
    public void Run_EtcdIsFullAndGetsRoomAgain_TheHolderKeepsTheAddress()
    {
        var holder = Elect();

        _etcd.IsFull = true;
        Keeps(holder, TimeSpan.FromMinutes(1));
        _etcd.IsFull = false;
        Keeps(holder, TimeSpan.FromMinutes(1));

        Assert.All(_nodes, node => Assert.Null(node.Status!.Problem));
    }

    [Fact]
    public void Run_NoApiServerIsReady_TheHolderKeepsTheAddressUntilOneIs()
    {
        var holder = Elect();
        foreach (var node in _nodes)
            node.HasReadyServer = false;

        Keeps(holder, TimeSpan.FromMinutes(1));

        var recovered = _nodes.Last(node => node != holder);
        recovered.HasReadyServer = true;
        Pass(TimeSpan.FromSeconds(3));
        Assert.Same(recovered, Holder);
    }

    [Fact]
    public void Run_NoApiServerIsReadyAndTheHoldersEnds_OneThatRunsGetsTheAddress()
    {
        Pass(TimeSpan.FromSeconds(5));
        Holder!.HasRunningServer = false;
        foreach (var node in _nodes)
            node.HasReadyServer = false;

        Pass(TimeSpan.FromSeconds(3));

        Assert.True(Holder?.HasRunningServer);
    }

    [Theory]
    [InlineData(5, false)]
    [InlineData(15, true)]
    public void Run_EtcdDoesNotAnswer_IsAProblemOnlyWhenItLasts(int seconds, bool isReported)
    {
        _nodes[0].IsCutOff = true;

        Pass(TimeSpan.FromSeconds(seconds));

        Assert.Equal(isReported, _nodes[0].Status!.Problem is not null);
    }

    [Fact]
    public void Run_SpecHasNoAddressAnyMore_NobodyHasIt()
    {
        Pass(TimeSpan.FromSeconds(5));
        foreach (var node in _nodes)
            node.Spec = null;

        Pass(TimeSpan.FromSeconds(2));

        Assert.Null(Holder);
        Assert.All(_nodes, node => Assert.Null(node.Status));
    }

    /// <summary>Whatever fails, and however long: <see cref="Pass"/> finds a second holder.</summary>
    [Fact]
    public void Run_RandomFaults_NeverTwoHolders()
    {
        string[] faults = [nameof(SimulatedHolder.HasReadyServer), nameof(SimulatedHolder.IsCutOff), nameof(SimulatedHolder.StandsStill)];
        var random = new Random(13);
        for (var i = 0; i < 5000; i++)
        {
            Fail(_nodes[random.Next(_nodes.Length)], faults[random.Next(faults.Length)], random.Next(3) == 0);
            _etcd.IsFull ^= random.Next(_etcd.IsFull ? 3 : 10) == 0;
            Pass(Tick * random.Next(1, 60));
        }

        _etcd.IsFull = false;
        foreach (var node in _nodes)
        {
            foreach (var fault in faults)
                Fail(node, fault, isFailing: false);
        }

        Pass(TimeSpan.FromSeconds(10));
        Assert.NotNull(Holder);
    }

    private SimulatedHolder? Holder => _nodes.SingleOrDefault(node => node.HasAddress);

    private SimulatedHolder Elect()
    {
        Pass(TimeSpan.FromSeconds(5));
        return Holder!;
    }

    private void Keeps(SimulatedHolder holder, TimeSpan duration)
    {
        for (var passed = TimeSpan.Zero; passed < duration; passed += Tick)
        {
            Pass(Tick);
            Assert.Same(holder, Holder);
        }
    }

    private void Pass(TimeSpan duration)
    {
        for (var passed = TimeSpan.Zero; passed < duration; passed += Tick)
        {
            foreach (var node in _nodes)
                node.Run();
            Assert.True(_nodes.Count(node => node.HasAddress) < 2, "two nodes have the address");
            _time.Advance(Tick);
        }
    }

    private static void Fail(SimulatedHolder node, string fault, bool isFailing)
    {
        if (fault == nameof(SimulatedHolder.HasReadyServer))
            node.HasReadyServer = !isFailing;
        else if (fault == nameof(SimulatedHolder.IsCutOff))
            node.IsCutOff = isFailing;
        else if (fault == nameof(SimulatedHolder.IsConnected))
            node.IsConnected = !isFailing;
        else
            node.StandsStill = isFailing;
    }
}
