using Cpctl.Api.Tests.Testing;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Cri.Protocol;

namespace Cpctl.NodeLocal.Tests.Cri;

[Trait("Category", "Unit")]
public sealed class CriClientTests : IAsyncLifetime
{
    private readonly TempDirectory _temp = new();
    private readonly FakeRuntime _runtime;
    private readonly CriClient _client;

    public CriClientTests()
    {
        _runtime = new FakeRuntime(_temp.At("containerd.sock"));
        _client = new CriClient(_temp.At("containerd.sock"), TimeProvider.System);
    }

    public async ValueTask InitializeAsync() => await _runtime.StartAsync();

    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        await _runtime.DisposeAsync();
        _temp.Dispose();
    }

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public async Task Version_OfARuntimeThatRunsOrStarts_IsRead(int refusals)
    {
        _runtime.RefusalsAtStart = refusals;
        _runtime.On("runtime.v1.RuntimeService/Version", VersionRequest.Parser, _ => new VersionResponse
        {
            RuntimeName = "containerd",
            RuntimeVersion = "1.6.20",
            RuntimeApiVersion = "v1",
        });

        Assert.Equal(new CriVersion("containerd", "1.6.20", "v1"), await _client.VersionAsync(Cancellation));
    }

    [Fact]
    public async Task ListContainers_WithLabels_AsksForThemAndMapsWhatComes()
    {
        ListContainersRequest? asked = null;
        _runtime.On("runtime.v1.RuntimeService/ListContainers", ListContainersRequest.Parser, request =>
        {
            asked = request;
            var container = new Container
            {
                Id = "c1",
                PodSandboxId = "s1",
                Metadata = new ContainerMetadata { Name = "etcd", Attempt = 2 },
                State = ContainerState.ContainerExited,
                CreatedAt = 1_000_000_000L * 60,
            };
            container.Labels.Add("io.kubernetes.pod.name", "etcd-cp1");
            return new ListContainersResponse { Containers = { container } };
        });

        var container = Assert.Single(
            await _client.ListContainersAsync("s1", new Dictionary<string, string>(StringComparer.Ordinal) { ["a"] = "b" }, Cancellation)
        );

        Assert.Equal(("s1", "b"), (asked!.Filter.PodSandboxId, asked.Filter.LabelSelector["a"]));
        Assert.Equal(("c1", "etcd", 2, CriContainerState.Exited), (container.Id, container.Name, container.Attempt, container.State));
        Assert.Equal(DateTimeOffset.UnixEpoch.AddMinutes(1), container.CreatedAt);
        Assert.Equal("etcd-cp1", container.Labels["io.kubernetes.pod.name"]);
    }

    [Fact]
    public async Task TryGetContainer_Running_HasNoEnd()
    {
        _runtime.On("runtime.v1.RuntimeService/ContainerStatus", ContainerStatusRequest.Parser, request => new ContainerStatusResponse
        {
            Status = new ContainerStatus
            {
                Id = request.ContainerId,
                State = ContainerState.ContainerRunning,
                StartedAt = 1_000_000_000L,
                LogPath = "/var/log/pods/x/0.log",
            },
        });

        var status = await _client.TryGetContainerAsync("c1", Cancellation);

        Assert.Equal((CriContainerState.Running, "/var/log/pods/x/0.log"), (status!.State, status.LogPath));
        Assert.Equal(DateTimeOffset.UnixEpoch.AddSeconds(1), status.StartedAt);
        Assert.Null(status.FinishedAt);
    }

    [Fact]
    public async Task WhatDoesNotExist_IsNullOrNothing()
    {
        _runtime.On("runtime.v1.RuntimeService/ContainerStatus", ContainerStatusRequest.Parser, _ => null);
        _runtime.On("runtime.v1.RuntimeService/StopContainer", StopContainerRequest.Parser, _ => null);
        _runtime.On("runtime.v1.RuntimeService/RemovePodSandbox", RemovePodSandboxRequest.Parser, _ => null);
        _runtime.On("runtime.v1.ImageService/ImageStatus", ImageStatusRequest.Parser, _ => new ImageStatusResponse());

        Assert.Null(await _client.TryGetContainerAsync("c1", Cancellation));
        await _client.StopContainerAsync("c1", TimeSpan.FromSeconds(1), Cancellation);
        await _client.RemoveSandboxAsync("s1", Cancellation);
        Assert.Null(await _client.TryGetImageAsync("pause", Cancellation));
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(1, 1)]
    [InlineData(1200, 2)]
    public async Task StopContainer_Grace_IsRoundedUpToSeconds(int milliseconds, long seconds)
    {
        long? asked = null;
        _runtime.On("runtime.v1.RuntimeService/StopContainer", StopContainerRequest.Parser, request =>
        {
            asked = request.Timeout;
            return new StopContainerResponse();
        });

        await _client.StopContainerAsync("c1", TimeSpan.FromMilliseconds(milliseconds), Cancellation);

        Assert.Equal(seconds, asked);
    }

    [Theory]
    [InlineData("failed to kill container: ttrpc: closed: unknown", false)]
    [InlineData("failed to kill container: permission denied", true)]
    public async Task StopContainer_Refused_FailsUnlessItsShimHasExited(string refusal, bool fails)
    {
        (_runtime.RefusalsAtStart, _runtime.Refusal) = (1, refusal);

        var failure = await Record.ExceptionAsync(() => _client.StopContainerAsync("c1", TimeSpan.Zero, Cancellation));

        Assert.Equal((fails, fails), (failure is not null, failure is CriException));
    }

    [Fact]
    public async Task PullImage_Credentials_AreHandedOn()
    {
        PullImageRequest? asked = null;
        _runtime.On("runtime.v1.ImageService/PullImage", PullImageRequest.Parser, request =>
        {
            asked = request;
            return new PullImageResponse { ImageRef = "sha256:5f1e" };
        });

        Assert.Equal(
            "sha256:5f1e",
            await _client.PullImageAsync(
                "registry.example.org/etcd:3",
                new RegistryCredentials { Username = "team", Password = "secret" },
                Cancellation
            )
        );
        Assert.Equal(("registry.example.org/etcd:3", "team", "secret"), (asked!.Image.Image, asked.Auth.Username, asked.Auth.Password));

        await _client.PullImageAsync("registry.example.org/etcd:3", credentials: null, Cancellation);
        Assert.Null(asked.Auth);
    }

    [Theory]
    [InlineData("config", """{"sandboxImage": "registry.example.org/pause:3.10"}""", "registry.example.org/pause:3.10")]
    [InlineData("config", """{"sandboxImage": ""}""", null)]
    [InlineData("config", "no json", null)]
    [InlineData("golang", "go1.24", null)]
    public async Task Settings_SandboxImage_IsReadFromTheConfigurationBesideTheStatus(string key, string text, string? expected)
    {
        _runtime.On("runtime.v1.RuntimeService/Status", StatusRequest.Parser, request => new StatusResponse
        {
            Info = { [request.Verbose ? key : ""] = text },
        });

        Assert.Equal(expected, (await _client.SettingsAsync(Cancellation)).SandboxImage);
    }

    [Theory]
    [InlineData("""{"io.kubernetes.cri.podsandbox.image-name": "configured/pause:3.10"}""", "configured/pause:3.10")]
    [InlineData("{}", "alias/pause:1")]
    public async Task Sandbox_ImageHasSeveralNames_HasTheConfiguredOneIfKnown(string annotations, string expected)
    {
        _runtime.On("runtime.v1.RuntimeService/PodSandboxStatus", PodSandboxStatusRequest.Parser, _ => new PodSandboxStatusResponse
        {
            Status = new PodSandboxStatus { Id = "s1", Metadata = new PodSandboxMetadata() },
            Info = { ["info"] = $$"""{"image": "alias/pause:1", "runtimeSpec": {"annotations": {{annotations}} } }""" },
        });

        Assert.Equal(expected, (await _client.TryGetSandboxAsync("s1", Cancellation))?.Image);
    }

    [Theory]
    [InlineData(
        """{"containerd": {"defaultRuntimeName": "runc", "runtimes": {"runc": {"runtimeType": "io.containerd.runc.v2", "options": {"SystemdCgroup": true}}}}}""",
        true
    )]
    [InlineData("""{"containerd": {"runtimes": {"runc": {"runtimeType": "io.containerd.runc.v2", "options": null}}}}""", false)]
    [InlineData("""{"containerd": {"defaultRuntimeName": "kata", "runtimes": {"kata": {"runtimeType": "io.containerd.kata.v2"}}}}""", null)]
    [InlineData("{}", null)]
    public async Task Settings_CgroupDriver_IsThatOfTheDefaultRuntime(string text, bool? expected) =>
        Assert.Equal(expected, (await SettingsOfAsync(text)).UsesSystemdCgroups);

    // As containerd 1.7 tells of a configuration in which somebody wrote only the options.
    [Theory]
    [InlineData(
        """{"containerd": {"runtimes": {"runc": {"runtimeType": "", "runtimePath": "", "options": {"SystemdCgroup": true}}}}}""",
        "runc"
    )]
    [InlineData("""{"containerd": {"runtimes": {"runc": {"runtimeType": "io.containerd.runc.v2"}, "kata": {"runtimeType": ""}}}}""", null)]
    [InlineData(
        """{"containerd": {"defaultRuntimeName": "own", "runtimes": {"own": {"runtimeType": "", "runtimePath": "/usr/bin/own"}}}}""",
        null
    )]
    [InlineData("{}", null)]
    public async Task Settings_RuntimeWithoutType_IsNamed(string text, string? expected) =>
        Assert.Equal(expected, (await SettingsOfAsync(text)).RuntimeWithoutType);

    [Theory]
    [InlineData("""{"cni": {"binDir": "/usr/lib/cni"}, "enableSelinux": true}""", "/usr/lib/cni", true)]
    [InlineData(
        """{"cni": {"binDir": "", "binDirs": ["/opt/cni/bin", "/usr/lib/cni"]}, "enableSelinux": false}""",
        "/opt/cni/bin /usr/lib/cni",
        false
    )]
    public async Task Settings_OfBothContainerds_AreRead(string text, string directories, bool selinux)
    {
        var settings = await SettingsOfAsync(text);

        Assert.Equal((directories, selinux), (string.Join(' ', settings.NetworkPluginDirectories), settings.UsesSELinux));
    }

    [Theory]
    [InlineData("""{"registry": {"configPath": "/etc/containerd/certs.d"}}""", true)]
    [InlineData("""{"registry": {"configPath": "/etc/docker/certs.d:/etc/containerd/certs.d"}}""", true)]
    [InlineData("""{"registry": {"configPath": "/etc/docker/certs.d"}}""", false)]
    [InlineData("""{"registry": {"configPath": ""}}""", false)]
    [InlineData("{}", null)]
    public async Task Settings_RegistryHosts_AreReadWhereTheConfigurationSaysSo(string text, bool? expected) =>
        Assert.Equal(expected, (await SettingsOfAsync(text)).ReadsRegistryHosts);

    [Fact]
    public async Task AnyCall_WithoutARuntime_SaysThatItIsUnreachable()
    {
        using var client = new CriClient(_temp.At("nothing.sock"), TimeProvider.System);

        var error = await Assert.ThrowsAsync<CriException>(() => client.ListImagesAsync(Cancellation));

        Assert.True(error.IsUnreachable);
        Assert.Contains("nothing.sock", error.Message);
        Assert.EndsWith("its socket does not exist", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task AnyCall_AfterTheRuntimeWasRestarted_Works()
    {
        var socket = _temp.At("other.sock");
        using var client = new CriClient(socket, TimeProvider.System);
        for (var i = 0; i < 2; i++)
        {
            File.Delete(socket);
            await using var runtime = new FakeRuntime(socket);
            runtime.On("runtime.v1.ImageService/ListImages", ListImagesRequest.Parser, _ => new ListImagesResponse
            {
                Images = { new Image { Id = "i" } },
            });
            await runtime.StartAsync();

            Assert.Single(await ListAgainAsync(client));
        }
    }

    private Task<ReportedRuntimeConfig> SettingsOfAsync(string config)
    {
        _runtime.On("runtime.v1.RuntimeService/Status", StatusRequest.Parser, _ => new StatusResponse { Info = { ["config"] = config } });
        return _client.SettingsAsync(Cancellation);
    }

    /// <summary>Lists images with one retry, because a call that used the old connection before its end was noticed fails once.</summary>
    private static async Task<IReadOnlyList<CriImage>> ListAgainAsync(CriClient client)
    {
        try
        {
            return await client.ListImagesAsync(Cancellation);
        }
        catch (CriException e) when (e.IsUnreachable)
        {
            return await client.ListImagesAsync(Cancellation);
        }
    }
}
