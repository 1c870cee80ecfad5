using Cpctl.Api.Tests.Testing;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Cri.Containerd.Protocol;
using Cpctl.NodeLocal.Images;
using Google.Protobuf;

namespace Cpctl.NodeLocal.Tests.Cri;

[Trait("Category", "Unit")]
public sealed class ContainerdContentClientTests : IAsyncLifetime
{
    private readonly TempDirectory _temp = new();
    private readonly FakeRuntime _runtime;
    private readonly ContainerdContentClient _content;

    public ContainerdContentClientTests()
    {
        _runtime = new FakeRuntime(_temp.At("containerd.sock"));
        _content = new ContainerdContentClient(_temp.At("containerd.sock"), TimeProvider.System);
    }

    public async ValueTask InitializeAsync() => await _runtime.StartAsync();

    public async ValueTask DisposeAsync()
    {
        await _runtime.DisposeAsync();
        _temp.Dispose();
    }

    [Fact]
    public async Task Image_ThatIsThere_LeadsToItsContent()
    {
        _runtime.On("containerd.services.images.v1.Images/Get", GetImageRequest.Parser, request => new GetImageResponse
        {
            Image = new StoredImage { Target = new ImageTarget { Digest = $"sha256:{request.Name}" } },
        });
        _runtime.On("containerd.services.content.v1.Content/Read", ReadContentRequest.Parser, request => new ReadContentResponse
        {
            Data = ByteString.CopyFromUtf8($"content of {request.Digest}"),
        });

        using var content = new MemoryStream();
        await _content.ReadAsync(await _content.TargetAsync("one", Cancellation), content, Cancellation);

        Assert.Equal("content of sha256:one"u8, content.ToArray());
    }

    [Fact]
    public async Task Layer_ThatContainerdDiscarded_SaysWhichSettingDoesThat()
    {
        _runtime.On("containerd.services.content.v1.Content/Read", ReadContentRequest.Parser, _ => null);

        var refusal = await Assert.ThrowsAsync<ImageContentException>(() => _content.ReadAsync("sha256:1", Stream.Null, Cancellation));

        Assert.Contains("discard_unpacked_layers", refusal.Message, StringComparison.Ordinal);
    }
}
