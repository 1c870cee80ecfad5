using System.Diagnostics;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Tests.Real;

namespace Cpctl.Recovery.Tests.ObjectRestore.Real;

/// <summary>A running program of the tested Kubernetes release. Its output goes to a file.</summary>
internal sealed class KubernetesProcess(Process process, string log) : IAsyncDisposable
{
    public static async Task<KubernetesProcess> StartAsync(string program, string log, params string[] flags)
    {
        var folder = Path.Combine(TestFolders.Cache, "kubernetes", SupportedReleases.TestedKubernetes);
        if (!Directory.Exists(folder))
            await EtcdRelease.RunScriptAsync("fetch-release.sh", "kubernetes", SupportedReleases.TestedKubernetes, folder);
        var start = new ProcessStartInfo("sh", ["-c", "exec \"$@\" > \"$0\" 2>&1", log, Path.Combine(folder, program), .. flags]);
        start.Environment["GOGC"] = "300";
        return new(Process.Start(start)!, log);
    }

    /// <summary>Fails the test with the end of the program's output if the program has ended.</summary>
    public void AssertRuns()
    {
        if (process.HasExited)
            Assert.Fail($"The program ended:\n{string.Join('\n', File.ReadLines(log).TakeLast(20))}");
    }

    public async ValueTask DisposeAsync()
    {
        process.Kill();
        await process.WaitForExitAsync(CancellationToken.None);
        process.Dispose();
    }
}
