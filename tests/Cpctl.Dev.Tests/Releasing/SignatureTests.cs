using Cpctl.Dev.Releasing;
using Cpctl.DevCluster.Processes;

namespace Cpctl.Dev.Tests.Releasing;

[Trait("Category", "Unit")]
public sealed class SignatureTests : IDisposable
{
    private readonly DirectoryInfo _folder = TemporaryFolder.Create();

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task Sign_Checksums_IsWhatMinisignVerifies()
    {
        var (secret, open, file) = (PathOf("key"), PathOf("key.pub"), PathOf("files/" + Checksums.FileName));
        (await new Command("minisign", "-G", "-W", "-s", secret, "-p", open).RunAsync(Cancellation)).EnsureSuccess();
        Directory.CreateDirectory(PathOf("files"));
        await File.WriteAllTextAsync(PathOf("files/one"), "1", Cancellation);
        await Checksums.WriteAsync(PathOf("files"), Cancellation);
        Assert.Equal(
            "6b86b273ff34fce19d6b804eff5a3f5747ada4eaa22f1d49c01e52ddb7875b4b  one\n",
            await File.ReadAllTextAsync(file, Cancellation)
        );

        await Signature.SignAsync(file, secret, "cpctl 0.1.0", Cancellation);

        Assert.Contains("Trusted comment: cpctl 0.1.0\n", (await VerifyAsync(open, file)).EnsureSuccess().Output, StringComparison.Ordinal);
        await File.AppendAllTextAsync(file, "0  two\n", Cancellation);
        Assert.NotEqual(0, (await VerifyAsync(open, file)).ExitCode);
    }

    private static Task<CommandResult> VerifyAsync(string key, string file) =>
        new Command("minisign", "-V", "-p", key, "-m", file).RunAsync(Cancellation);

    private string PathOf(string name) => Path.Combine(_folder.FullName, name);
}
