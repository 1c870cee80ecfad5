using System.Diagnostics;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Tests.Real;
using Cpctl.KubeClient.Access;
using Cpctl.Recovery.Tests.ObjectRestore.Real;
using Cpctl.Simulation.Contracts;

namespace Cpctl.Simulation.Tests;

[Trait("Category", "Etcd")]
public sealed class ContractTests
{
    [Fact]
    public Task EtcdModel_InTheContract_AnswersAsRealEtcd() => CompareAsync("etcd", EtcdContract.RunAsync);

    [Fact]
    public Task ApiModel_InTheContract_AnswersAsARealApiServer() => CompareAsync("api", ApiContract.RunAsync);

    private static async Task CompareAsync(string name, Func<Stage, Task> contract)
    {
        var modelled = SimulationTests.PassAsync("--contract", name);
        await using var real = new StringWriter();
        await using var stage = new RealStage(await EtcdRelease.OfSuiteAsync("trixie"), TemporaryFolder.Create().FullName, real);
        var failure = await Record.ExceptionAsync(() => contract(stage));
        Assert.True(failure is null, $"{real}{failure}");
        var model = await modelled;

        var differences = $"{real}".Split('\n').Zip(model.Split('\n')).Where(pair => pair.First != pair.Second);
        Assert.True($"{real}" == model, string.Concat(differences.Select(pair => $"\nreal:  {pair.First}\nmodel: {pair.Second}")));
    }

    private sealed class RealStage(EtcdRelease release, string folder, TextWriter transcript)
        : Stage(TimeProvider.System, transcript),
            IAsyncDisposable
    {
        private readonly Certificates _certificates = new(Path.Combine(folder, "pki"));
        private readonly List<IAsyncDisposable> _running = [];

        public override string Folder => folder;

        public override EtcdCredentialFiles Files =>
            new(_certificates.Authority, _certificates.Certificate("member"), _certificates.Key("member"));

        public override int FreePort() => Ports.Free();

        public override (Task<int> Ended, Action Kill) StartEtcd(string[] flags)
        {
            var log = Path.Combine(folder, $"etcd-{_running.Count}.log");
            var process = Process.Start("sh", ["-c", "exec \"$@\" > \"$0\" 2>&1", log, Path.Combine(release.Directory, "etcd"), .. flags]);
            _running.Add(new KubernetesProcess(process, log));
            return (EndAsync(), process.Kill);

            async Task<int> EndAsync()
            {
                await process.WaitForExitAsync(CancellationToken.None);
                return process.ExitCode;
            }
        }

        public override async Task<ClusterConnectionConfig> StartApiServerAsync(string etcd)
        {
            var server = await RealApiServer.StartAsync(folder, _certificates, etcd, "registry");
            _running.Add(server);
            await server.ReadyAsync();
            return server.Access;
        }

        public async ValueTask DisposeAsync()
        {
            foreach (var program in _running)
                await program.DisposeAsync();
            Directory.Delete(folder, recursive: true);
        }
    }
}
