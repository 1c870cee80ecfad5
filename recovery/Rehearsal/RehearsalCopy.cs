using Cpctl.Agent.Observing;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Database;
using Cpctl.Etcd.Restoration;
using Cpctl.KubeClient.Access;
using Cpctl.KubeClient.Http;
using Cpctl.KubeClient.Resilience;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri;
using Cpctl.Recovery.Drills;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cpctl.Recovery.Rehearsal;

/// <summary>Restores one copy of the cluster's data, starts its components and has them observed. The caller cleans up.</summary>
internal sealed class RehearsalCopy(CopyPods copy, DrillPods pods, NodePaths paths, TimeProvider time, Action<string> progress)
{
    private const int LogLines = 2000;
    private const int PollsPerFirewallCheck = 5;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(400);
    private static readonly TimeSpan StartLimit = TimeSpan.FromMinutes(5);

    private volatile bool _hasSchedulerPassed;

    /// <summary>Whether a key holds an object that would make the API server wait for a server that it can't reach.</summary>
    /// <param name="prefix">The API server's --etcd-prefix.</param>
    public static bool IsLeftOut(ReadOnlySpan<byte> key, string prefix) =>
        WellKnownEtcdKeys.IsBelow(key, $"{prefix}/mutatingwebhookconfigurations/")
        || WellKnownEtcdKeys.IsBelow(key, $"{prefix}/validatingwebhookconfigurations/")
        || WellKnownEtcdKeys.IsBelow(key, $"{prefix}/apiregistration.k8s.io/apiservices/");

    /// <returns>What the copy did. If a component exits, the method returns at once with that failure.</returns>
    /// <exception cref="CpctlException">Exit code 1: etcd or the isolation has failed, memory ran out, or a wait timed out.</exception>
    public async Task<ClusterCopyObservation> RunAsync(string snapshot, CancellationToken cancellationToken)
    {
        await Task.Run(() => WriteFiles(snapshot, cancellationToken), cancellationToken);
        using var running = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var (watch, observe) = (WatchAsync(running.Token), ObserveAsync(running.Token));
        try
        {
            await Task.WhenAny(watch, observe);
            return watch.IsCompleted ? await watch : await ExitAsync(cancellationToken) ?? await observe;
        }
        finally
        {
            await running.CancelAsync();
            Task both = Task.WhenAll(watch, observe);
            await both.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private void WriteFiles(string snapshot, CancellationToken cancellationToken)
    {
        DirectoryCreator.Ensure(copy.Root, FileModes.SecretDirectory);
        foreach (var file in copy.Settings.Files)
            AtomicFile.Write(copy.Root + file.Path, file.Text, FileModes.Secret);
        foreach (var mount in copy.Settings.Pods.Keys.SelectMany(copy.Mounts))
        {
            if (paths.At(mount.HostPath).StartsWith(copy.Root, StringComparison.Ordinal))
                DirectoryCreator.Ensure(paths.At(mount.HostPath), FileModes.SecretDirectory);
        }

        var prefix = "/" + (copy.Settings.Pods[ComponentNames.ApiServer].Flag("etcd-prefix") ?? EtcdPrefix.Default).Trim('/');
        using var source = new FileByteSource(snapshot);
        RestoredDirBuilder.Build(
            source,
            Path.Combine(copy.Root, ComponentNames.Etcd),
            copy.Member,
            new RevisionBump(RestoredDirBuilder.Bump),
            (key, _) => IsLeftOut(key, prefix) ? RestoreKeyAction.Drop : RestoreKeyAction.Keep,
            cancellationToken
        );
    }

    private async Task<ClusterCopyObservation> ObserveAsync(CancellationToken cancellationToken)
    {
        var own = EtcdCredentialFiles.Agent(copy.Files.Node);
        using var credentials = EtcdCredentials.Load(own.Authority, own.Certificate, own.Key);
        using var etcd = new EtcdMemberClient(new Uri(copy.EtcdUrl), credentials);
        using var client = new KubernetesClient(
            ClusterConnectionConfig.FromKubeconfig(copy.Files.Node.AdminKubeconfig).WithEndpoints([new Uri(copy.ApiUrl)]),
            time,
            NullLogger.Instance,
            new KubernetesClientOptions { ConnectTimeout = TimeSpan.FromSeconds(5), RequestTimeout = TimeSpan.FromMinutes(1) }
        );
        Start(ComponentNames.Etcd);

        // Skip the scheduler before Kubernetes 1.23: it always opens the port that the cluster's own scheduler already uses.
        if (copy.Minor < 23)
            _hasSchedulerPassed = true;
        else
            Start(ComponentNames.Scheduler);
        await AnswersAsync(ComponentNames.Etcd, async token => await etcd.ProbeAsync(token), cancellationToken);
        Start(ComponentNames.ApiServer);
        await AnswersAsync(ComponentNames.ApiServer, token => client.GetRawAsync("/readyz", token), cancellationToken);
        var before = await ClusterCopyObserver.BeforeAsync(client, cancellationToken);
        Start(ComponentNames.ControllerManager);
        var observation = await ClusterCopyObserver.AfterAsync(client, before, time, cancellationToken);
        await UntilAsync(ComponentNames.Scheduler, _ => Task.FromResult(_hasSchedulerPassed ? null : "no result yet"), cancellationToken);
        return observation;
    }

    private void Start(string component)
    {
        progress($"starting {component}");
        pods.Start(copy.PodName(component), copy.Manifest(component));
    }

    private Task AnswersAsync(string component, Func<CancellationToken, Task> request, CancellationToken cancellationToken) =>
        UntilAsync(
            component,
            async token =>
            {
                try
                {
                    await request(token);
                    return null;
                }
                catch (Exception e) when (Drill.IsFailure(e))
                {
                    return e.Message;
                }
            },
            cancellationToken
        );

    private Task UntilAsync(string component, Func<CancellationToken, Task<string?>> check, CancellationToken cancellationToken) =>
        new Polling(time, Interval).UntilAsync(
            $"the copy's {component} with {copy.Settings.Version}",
            StartLimit,
            check,
            _ => { },
            "The kubelet's log says why a pod does not start. A copy only gets idle CPU time: rehearse when the node is less busy.",
            cancellationToken
        );

    private async Task<ClusterCopyObservation> WatchAsync(CancellationToken cancellationToken)
    {
        var (firewall, polls) = (new DrillFirewall(paths, time), 0);
        while (true)
        {
            await Task.Delay(Interval, time, cancellationToken);
            if (await ExitAsync(cancellationToken) is { } exit)
                return exit;
            if (polls++ % PollsPerFirewallCheck == 0)
                await firewall.CheckAsync(cancellationToken);
        }
    }

    /// <returns>An observation that names the component that has failed; null while none has.</returns>
    private async Task<ClusterCopyObservation?> ExitAsync(CancellationToken cancellationToken)
    {
        foreach (var exit in await pods.ExitedAsync(copy.Token, cancellationToken))
        {
            var component = copy.Settings.Pods.Keys.First(name => copy.Files.Container(name) == exit.Name);
            if (component == ComponentNames.Scheduler && exit.ExitCode == 0)
            {
                _hasSchedulerPassed = true;
                continue;
            }

            var cause = ExitCauseFinder.Of(exit.Reason, exit.Message, ContainerLog.ReadLastLines(paths.At(exit.LogPath), LogLines))
                ?? $"it exited with code {exit.ExitCode}";

            // Do not blame the release if a component was killed (exit code 137) or stopped (0), for example for lack of memory.
            return component != ComponentNames.Etcd && exit.ExitCode is not (0 or 137)
                ? ClusterCopyObservation.NotStarted(component, cause)
                : throw new CpctlException(
                    ExitCode.Failed,
                    $"the copy's {component} with {copy.Settings.Version} has stopped with exit code {exit.ExitCode}",
                    cause,
                    "Rehearse again. If memory ran out, use a control-plane node that has more of it available."
                );
        }

        return null;
    }
}
