using System.Diagnostics;

namespace Cpctl.Api.Tests.Testing;

/// <summary>The real kubectl, as the oracle for what its files mean: of KUBE_BIN_DIR, which `tools/dev test` sets, or of PATH.</summary>
internal static class Kubectl
{
    /// <summary>Runs kubectl with an environment that names no other kubeconfig and no proxy.</summary>
    /// <returns>Its output. The test fails if kubectl does.</returns>
    public static async Task<string> RunAsync(string home, string kubeconfigs, params string[] arguments)
    {
        var program = Environment.GetEnvironmentVariable("KUBE_BIN_DIR") is { Length: > 0 } folder
            ? Path.Combine(folder, "kubectl")
            : Cpctl.Api.Contract.ExternalPrograms.FindSystemTool("kubectl");
        Assert.True(File.Exists(program), "This test needs kubectl: run it with `tools/dev test`, or set KUBE_BIN_DIR.");

        var start = new ProcessStartInfo(program, arguments)
        {
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        start.Environment.Clear();
        (start.Environment["HOME"], start.Environment["KUBECONFIG"], start.Environment["PATH"]) = (home, kubeconfigs, "/usr/bin:/bin");
        var cancellation = TestContext.Current.CancellationToken;
        using var process = Process.Start(start)!;
        process.StandardInput.Close();
        var (output, error) = (process.StandardOutput.ReadToEndAsync(cancellation), process.StandardError.ReadToEndAsync(cancellation));
        await process.WaitForExitAsync(cancellation);
        Assert.True(process.ExitCode == 0, $"kubectl failed: {await error}");
        return await output;
    }
}
