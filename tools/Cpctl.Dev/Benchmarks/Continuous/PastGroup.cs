using System.Globalization;
using Cpctl.Api.Contract.Resources;
using Cpctl.Dev.Benchmarks.Backups;
using Cpctl.Dev.Benchmarks.Measuring;
using Cpctl.Dev.Benchmarks.Results;
using Cpctl.Dev.Benchmarks.Suite;
using Cpctl.DevCluster;
using Cpctl.DevCluster.Images;
using Cpctl.DevCluster.Processes;
using Cpctl.DevCluster.Releases;

namespace Cpctl.Dev.Benchmarks.Continuous;

/// <summary>Measures the commands that work on a copy of the data: opening a backup, rehearsing an upgrade, and undeleting.</summary>
internal sealed class PastGroup(SuiteOptions options) : IBenchmarkGroup
{
    private const int Objects = 500;
    private const string Kubectl = "kubectl --kubeconfig /etc/kubernetes/admin.conf";

    /// <summary>Makes a hundred times five objects.</summary>
    private const string Shop = $$$"""
        {{{Kubectl}}} create namespace shop
        for n in $(seq 100); do cat <<YAML
        ---
        {apiVersion: v1, kind: ConfigMap, metadata: {name: app$n}, data: {colour: blue}}
        ---
        {apiVersion: v1, kind: Secret, metadata: {name: app$n}, stringData: {word: open}}
        ---
        {apiVersion: v1, kind: ServiceAccount, metadata: {name: app$n}}
        ---
        {apiVersion: v1, kind: Service, metadata: {name: app$n}, spec: {selector: {app: app$n}, ports: [{port: 80}]}}
        ---
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: app$n}
        spec:
          replicas: 0
          selector: {matchLabels: {app: app$n}}
          template: {metadata: {labels: {app: app$n}}, spec: {containers: [{name: app, image: app}]}}
        YAML
        done | {{{Kubectl}}} -n shop create -f -
        """;

    /// <summary>Prints the milliseconds until the command has printed its kubeconfig, and closes the backup.</summary>
    private const string Open = $$"""
        begun=$(date +%s%N)
        coproc { exec cpctl backup open {{FilledCluster.Bundle}} -i {{FilledCluster.Key}}; }
        opened=$COPROC_PID
        while read -r line <&"${COPROC[0]}" || exit 1; [[ $line != export* ]]; do :; done
        echo $((($(date +%s%N) - begun) / 1000000))
        kill $opened; wait $opened || true
        """;

    private readonly Row _open = new($"open-{options.Small}", $"`backup open` of {options.Small} MB", Unit.Seconds, Goal.AtMost(15));
    private readonly Row _rehearsal = new(
        $"rehearse-{options.Small}",
        $"an upgrade rehearsed on {options.Small} MB",
        Unit.Seconds,
        Goal.AtMost(90)
    );
    private readonly Row _objects = new(
        $"undelete-{options.Small}",
        $"`undelete` of a namespace with {Objects} objects, from the workstation",
        Unit.Seconds,
        Goal.AtMost(30)
    );

    public string Name => "past";

    public IReadOnlyList<Row> Rows => [_open, _objects, _rehearsal];

    public async Task MeasureAsync(SharedCluster shared, Measurements measured, CancellationToken cancellationToken)
    {
        var filled = await shared.FilledAsync(options.Small, cancellationToken);
        await BashAsync(Shop);
        await MeasuredCommand.RunAsync(filled.Node, filled.Create.Command, cancellationToken);
        for (var round = 0; round < options.Rounds; round++)
            measured.Add(_open, double.Parse(await BashAsync(Open), CultureInfo.InvariantCulture) / 1000);

        var store = new ContinuousStore(filled);
        await store.ScheduleAsync(cancellationToken);
        await store.StartAsync(cancellationToken);
        using (var folder = new ScratchFolder("cpctl-bench-"))
        {
            var (kubeconfig, key) = (folder.PathOf("admin.conf"), folder.PathOf("recovery.key"));
            await filled.Node.CopyOutAsync("/etc/kubernetes/admin.conf", kubeconfig, cancellationToken);
            await filled.Node.CopyOutAsync(FilledCluster.Key, key, cancellationToken);
            File.SetUnixFileMode(key, UnixFileMode.UserRead);
            string[] undelete = ["undelete", "namespace", "shop", "-i", key, "--kubeconfig", kubeconfig, "--yes"];
            for (var round = 0; round < options.Rounds; round++)
            {
                await shared.Progress.StepAsync("deleting the namespace", () => BashAsync($"{Kubectl} delete namespace shop"));
                await store.CatchUpAsync(cancellationToken);
                var begun = TimeProvider.System.GetTimestamp();
                await new Command(shared.Toolchain.Cpctl!.Path, undelete).OutputAsync(cancellationToken);
                measured.Add(_objects, TimeProvider.System.GetElapsedTime(begun).TotalSeconds);
                await BashAsync($"test $({Kubectl} -n shop get cm,secret,sa,svc,deploy -o name | grep -c /app) = {Objects}");
            }
        }

        // The next patch release is the present programs under other tags, so the rehearsal finds no harm and exits with 0.
        var present = shared.Toolchain.Kubernetes.Version;
        var next = KubernetesRelease.NextPatch(present);
        foreach (var program in ImageNames.KubernetesComponents)
            await BashAsync($"ctr -n k8s.io images tag {ImageNames.Kubernetes(program, present)} {ImageNames.Kubernetes(program, next)}");
        string[] rehearse = ["cpctl", "upgrade", "rehearse", "--version", next];
        for (var round = 0; round < options.Rounds; round++)
            measured.Add(_rehearsal, (await MeasuredCommand.RunAsync(filled.Node, rehearse, cancellationToken)).Seconds);

        shared.Forget();

        Task<string> BashAsync(string script) => filled.Node.OutputAsync(["bash", "-ec", script], cancellationToken);
    }
}
