using System.Net;
using Cpctl.DevCluster.Processes;
using Docker.DotNet;
using Docker.DotNet.Models;
using DotNet.Testcontainers.Builders;
using DotNet.Testcontainers.Configurations;
using DotNet.Testcontainers.Images;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cpctl.DevCluster.Engine;

/// <summary>
/// The container engine, as Testcontainers reaches it: its endpoint, the client of its API, and builders whose containers outlive this
/// process (those of `tools/dev up` have to; tests remove theirs by the cluster's label).
/// </summary>
internal static class ContainerEngine
{
    private const string VersionVariable = "DOCKER_API_VERSION";

    private static readonly Lazy<DockerClient> Shared = new(Connect);

    /// <summary>
    /// The environment for programs that call the engine directly. The API version defaults to that of Debian 12's Docker.
    /// </summary>
    public static IReadOnlyDictionary<string, string> Environment { get; } =
        new Dictionary<string, string>
        {
            [VersionVariable] = System.Environment.GetEnvironmentVariable(VersionVariable) ?? "1.41",
            ["DOCKER_CLI_HINTS"] = "false",
        };

    public static DockerClient Client => Shared.Value;

    /// <param name="image">An image that is already on the host; nothing is pulled.</param>
    public static ContainerBuilder NewContainer(string image)
    {
        _ = Client;
        return new ContainerBuilder(image).WithImagePullPolicy(PullPolicy.Never).WithCleanUp(false).WithLogger(NullLogger.Instance);
    }

    public static NetworkBuilder NewNetwork(string name)
    {
        _ = Client;
        return new NetworkBuilder().WithName(name).WithCleanUp(false).WithLogger(NullLogger.Instance);
    }

    /// <summary>Every container with the label, running or not.</summary>
    public static async Task<IList<ContainerListResponse>> ListAsync(string label, string value, CancellationToken cancellationToken) =>
        await Client.Containers.ListContainersAsync(
            new ContainersListParameters
            {
                All = true,
                Filters = new Dictionary<string, IDictionary<string, bool>>
                {
                    ["label"] = new Dictionary<string, bool> { [$"{label}={value}"] = true },
                },
            },
            cancellationToken
        );

    /// <summary>Inspects a container; null when it does not exist.</summary>
    public static Task<ContainerInspectResponse?> FindAsync(string container, CancellationToken cancellationToken) =>
        OrNullAsync(() => Client.Containers.InspectContainerAsync(container, cancellationToken));

    /// <summary>Installs and starts the engine where that is needed.</summary>
    public static Task EnsureAsync(Progress progress, CancellationToken cancellationToken) =>
        Scripts.RunAsync("images/engine.sh", [], progress, cancellationToken);

    /// <summary>Starts a stopped container, or resumes a paused one.</summary>
    public static async Task StartAsync(string container, CancellationToken cancellationToken)
    {
        if (await FindAsync(container, cancellationToken) is { State.Paused: true })
            await Client.Containers.UnpauseContainerAsync(container, cancellationToken);
        else
            await Client.Containers.StartContainerAsync(container, new ContainerStartParameters(), cancellationToken);
    }

    /// <summary>Asks the container's first process to stop, and kills it after 30 seconds.</summary>
    public static Task StopAsync(string container, CancellationToken cancellationToken) =>
        EndAsync(
            container,
            Client.Containers.StopContainerAsync(container, new ContainerStopParameters { WaitBeforeKillSeconds = 30 }, cancellationToken)
        );

    public static Task SignalAsync(string container, string signal, CancellationToken cancellationToken) =>
        Client.Containers.KillContainerAsync(container, new ContainerKillParameters { Signal = signal }, cancellationToken);

    /// <summary>Kills every process of a container at once.</summary>
    public static Task KillAsync(string container, CancellationToken cancellationToken) =>
        EndAsync(container, SignalAsync(container, "SIGKILL", cancellationToken));

    /// <summary>Removes a container with its anonymous volumes; nothing to do when it is gone.</summary>
    public static async Task RemoveAsync(string container, CancellationToken cancellationToken)
    {
        try
        {
            await EndAsync(
                container,
                Client.Containers.RemoveContainerAsync(
                    container,
                    new ContainerRemoveParameters { Force = true, RemoveVolumes = true },
                    cancellationToken
                )
            );
        }
        catch (DockerApiException exception) when (exception.StatusCode is HttpStatusCode.NotFound or HttpStatusCode.Conflict)
        {
            // Gone, or another process is removing it.
        }
    }

    /// <summary>Runs a request to the engine, and returns null if it answers 404.</summary>
    public static async Task<T?> OrNullAsync<T>(Func<Task<T>> ask)
        where T : class
    {
        try
        {
            return await ask();
        }
        catch (DockerApiException exception) when (exception.StatusCode == HttpStatusCode.NotFound)
        {
            return null;
        }
    }

    private static async Task EndAsync(string container, Task end)
    {
        if (await FindAsync(container, CancellationToken.None) is { ID: { } id })
            await ControlGroups.ThawUntilAsync(id, end);
        await end;
    }

    private static DockerClient Connect()
    {
        // Set the version first: Testcontainers contacts the engine on first use, and treats one that rejects the API version as absent.
        System.Environment.SetEnvironmentVariable(VersionVariable, Environment[VersionVariable]);
        // The reaper is a container of an image that would have to be pulled.
        TestcontainersSettings.ResourceReaperEnabled = false;
        var endpoint = TestcontainersSettings.OS.DockerEndpointAuthConfig
            ?? throw new InvalidOperationException(
                "The container engine does not answer. Start it as this machine does, or run tools/dev up, which also installs it where it is missing."
            );
        return endpoint.GetDockerClientBuilder(Guid.NewGuid()).Build();
    }
}
