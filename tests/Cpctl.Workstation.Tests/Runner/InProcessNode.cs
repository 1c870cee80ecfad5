using System.Collections.Concurrent;
using System.IO.Pipelines;
using Cpctl.Api.Contract;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Host;
using Cpctl.NodeLocal.Jobs;
using Cpctl.NodeLocal.Tests;
using Cpctl.NodeLocal.Tests.Host;
using Cpctl.Workstation.Runner;

namespace Cpctl.Workstation.Tests.Runner;

/// <summary>A node whose real relay and job run in this process, with a socket and files in a temporary directory.</summary>
internal sealed class InProcessNode : IAsyncDisposable
{
    private readonly TemporaryNode _node = new();
    private readonly CancellationTokenSource _end = new();
    private readonly ConcurrentQueue<Task> _jobs = new();
    private int _starts;

    public FakeHost Host { get; } = new();

    public NodePaths Paths => _node.Paths;

    /// <summary>What the node does in place of a command line.</summary>
    public JobCommand Command { get; set; } = (_, _, _) => Task.FromResult(0);

    public TimeProvider JobTime { get; set; } = TimeProvider.System;

    /// <summary>How often the node has begun a command.</summary>
    public int Starts => _starts;

    public string[] Files => Directory.GetFiles(Paths.Root, "*", SearchOption.AllDirectories);

    public Task JobsEndAsync() => Task.WhenAll(_jobs);

    /// <summary>Attaches to one fixed run, and returns the connection after the job's greeting.</summary>
    public async Task<FrameChannel> AttachAsync(CancellationToken cancellationToken)
    {
        var (toNode, fromNode) = (new Pipe(), new Pipe());
        _ = RelayAndCloseAsync();
        var job = new FrameChannel(fromNode.Reader.AsStream(), toNode.Writer.AsStream());
        await job.WriteAsync(RemoteJobFrame.Of(FrameKind.Attach, 0), cancellationToken);
        await job.ReadAsync(cancellationToken);
        return job;

        async Task RelayAndCloseAsync()
        {
            await RelayAsync("0123456789abcdef", toNode.Reader.AsStream(), fromNode.Writer.AsStream(), _end.Token);
            await fromNode.Writer.CompleteAsync();
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        await JobsEndAsync();
        _end.Dispose();
        _node.Dispose();
    }

    private Task RelayAsync(string id, Stream input, Stream output, CancellationToken cancellationToken)
    {
        var (services, run) = (new NodeServices(TimeProvider.System, Host, Paths), new RemoteJobPaths(Paths, id));
        return new RemoteJobRelay(services, run).CopyAsync(
            _ =>
            {
                _jobs.Enqueue(new RemoteJobServer(services with { Time = JobTime }, run, CountAsync).ServeAsync(_end.Token));
                return Task.CompletedTask;
            },
            input,
            output,
            cancellationToken
        );
    }

    private Task<int> CountAsync(RemoteJobRequest request, CommandStdStreams streams, CancellationToken cancellationToken)
    {
        Interlocked.Increment(ref _starts);
        return Command(request, streams, cancellationToken);
    }

    /// <summary>A way to the node that a test can break.</summary>
    public sealed class Transport(InProcessNode target, string description = "in this process") : INodeTransport
    {
        private TaskCompletionSource _cut = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public string Description => description;

        /// <summary>What the transport throws, after a cut and for every new connection; null while it works.</summary>
        public Exception? Failure { get; set; }

        /// <summary>The nodes in the order in which they are chosen. Only cp1 can be reached.</summary>
        public IReadOnlyList<string> Nodes { get; set; } = ["cp1"];

        public static CpctlException Down => new(ExitCode.Unreachable, "the way is down", "the test says so", "Use another.");

        /// <summary>Ends the present connection.</summary>
        public void Cut() => Interlocked.Exchange(ref _cut, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();

        public Task<string> ChooseAsync(string id, RemoteCommand command, CancellationToken cancellationToken) =>
            Failure is null
                ? Task.FromResult(Nodes.FirstOrDefault(node => !command.Avoided.Contains(node, StringComparer.Ordinal)) ?? Nodes[0])
                : Task.FromException<string>(Failure);

        public async Task RelayAsync(string id, string node, Stream input, Stream output, CancellationToken cancellationToken)
        {
            if (node != "cp1")
                throw Down;
            if (Failure is null)
            {
                using var connection = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
                var (cut, relay) = (_cut.Task, target.RelayAsync(id, input, output, connection.Token));
                await Task.WhenAny(cut, relay);
                await connection.CancelAsync();
                await relay;
            }

            if (Failure is not null)
                throw Failure;
        }

        public Task CleanUpAsync(string id, CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
