using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Tests.Testing;
using Cpctl.NodeLocal.Protocol;
using Cpctl.NodeLocal.Tests.Cri;
using Google.Protobuf;

namespace Cpctl.NodeLocal.Tests;

[Trait("Category", "Unit")]
public sealed class KmsPluginTests
{
    [Theory]
    [InlineData(true, null, null)]
    [InlineData(false, null, "it does not decrypt what it encrypted")]
    [InlineData(false, "key-6", "it does not decrypt what it encrypted")]
    [InlineData(false, "key-7", null)]
    public async Task Ask_APluginThatAnswers_IsTriedOnceForEachKey(bool decrypts, string? triedKey, string? problem)
    {
        using var temp = new TempDirectory();
        await using var plugin = new FakeRuntime(temp.At("kms.sock"));
        plugin.On("v2.KeyManagementService/Status", StatusRequest.Parser, _ => new StatusResponse
        {
            Version = "v2",
            Healthz = "ok",
            KeyId = "key-7",
        });
        plugin.On("v2.KeyManagementService/Encrypt", EncryptRequest.Parser, request => new EncryptResponse
        {
            Ciphertext = request.Plaintext,
            KeyId = "key-7",
            Annotations = { ["version.example.com"] = ByteString.CopyFromUtf8("1") },
        });
        plugin.On("v2.KeyManagementService/Decrypt", DecryptRequest.Parser, request => new DecryptResponse
        {
            Plaintext =
                decrypts && request is { KeyId: "key-7", Annotations.Count: 1 } ? request.Ciphertext : ByteString.CopyFromUtf8("other"),
        });
        await plugin.StartAsync();

        var endpoint = $"unix://{temp.At("kms.sock")}";
        var status = await KmsPluginProbe.ProbeAsync(endpoint, "3s", triedKey, TimeProvider.System, TestContext.Current.CancellationToken);

        Assert.Equal(
            new KmsPluginStatus
            {
                Endpoint = endpoint,
                KeyId = "key-7",
                Problem = problem,
            },
            status
        );
    }

    [Theory]
    [InlineData(0, 0, "755", true)]
    [InlineData(0, 0, "577", false)]
    [InlineData(999, 999, "755", false)]
    [InlineData(999, 0, "770", true)]
    [InlineData(999, 0, "757", false)]
    [InlineData(999, 999, "777", true)]
    public void SocketAccess_ByOwnerAndMode_IsThatOfRootWithoutCapabilities(int user, int group, string mode, bool isAllowed) =>
        Assert.Equal(
            isAllowed,
            SocketPermissionCheck.Allows(
                ((uint)user, (uint)group, (UnixFileMode)Convert.ToInt32(mode, 8)),
                UnixFileMode.UserWrite,
                UnixFileMode.GroupWrite,
                UnixFileMode.OtherWrite
            )
        );

    [Fact]
    public void Owner_OfAFile_IsThatOfItsPermissionsToo()
    {
        using var temp = new TempDirectory();
        File.WriteAllText(temp.At("file"), "");
        File.SetUnixFileMode(temp.At("file"), UnixFileMode.UserRead | UnixFileMode.OtherWrite);

        var owner = LibC.Owner(temp.At("file"));

        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.OtherWrite, owner?.Mode);
        Assert.Equal(Environment.IsPrivilegedProcess, owner?.User == 0);
        Assert.Null(LibC.Owner(temp.At("missing")));
    }

    [Fact]
    public async Task Ask_NobodyListens_SaysWhy()
    {
        using var temp = new TempDirectory();

        var status = await AskAsync($"unix://{temp.At("kms.sock")}");

        Assert.StartsWith("it does not answer: ", status.Problem, StringComparison.Ordinal);
        Assert.Null(status.KeyId);
    }

    [Theory]
    [InlineData("500ms", 0.5)]
    [InlineData("7s", 7)]
    [InlineData("1m", 10)]
    [InlineData(null, 10)]
    public void Limit_IsTheTimeoutOfApiServersUpToTenSeconds(string? timeout, double seconds) =>
        Assert.Equal(TimeSpan.FromSeconds(seconds), KmsPluginProbe.Limit(timeout));

    [Theory]
    [InlineData("v2", "ok", "key", null)]
    [InlineData("v2beta1", "ok", "key", null)]
    [InlineData("v1beta1", "ok", "key", "it speaks version \"v1beta1\" of the protocol, and API servers need v2")]
    [InlineData("v2", "the HSM is locked", "key", "it reports \"the HSM is locked\"")]
    [InlineData("v2", "ok", "", "it names no key")]
    public void Problem_OfAnAnswer_IsWhatAnApiServerWouldRefuse(string version, string health, string keyId, string? expected) =>
        Assert.Equal(expected, KmsPluginProbe.Problem(version, health, keyId));

    private static Task<KmsPluginStatus> AskAsync(string endpoint) =>
        KmsPluginProbe.ProbeAsync(endpoint, TimeProvider.System, TestContext.Current.CancellationToken);
}
