using System.Globalization;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Checks;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient.Http;
using Cpctl.NodeLocal.Jobs;
using Cpctl.Workstation.Runner;

namespace Cpctl.Cli.Doctor;

/// <summary>Runs <c>cpctl doctor --machine</c> on another node in a temporary pod. The pod and its files are removed afterwards.</summary>
internal sealed class RemoteDoctorRunner(TimeProvider time)
{
    /// <exception cref="InvalidDataException">The node's cpctl printed no report, for example because it is an older release.</exception>
    public async Task<IReadOnlyList<Finding>> ExamineAsync(KubernetesClient api, string node, CancellationToken cancellationToken)
    {
        await using var output = new StringWriter(CultureInfo.InvariantCulture);
        await using var error = new StringWriter(CultureInfo.InvariantCulture);
        var command = new RemoteCommand(["doctor", "--machine", "-o", "json"]) { Node = node, AllowsWorker = true };
        var streams = new CommandStdStreams(TextReader.Null, output, error, IsTerminal: false, () => Stream.Null, () => Stream.Null);
        await new RemoteCommandRunner(command, [new PodTransport(api, image: null, time)], streams, time).RunAsync(cancellationToken);
        var report = output.ToString();
        if (!report.StartsWith('{') || StrictJson.Parse(report)?["findings"] is not JsonArray findings)
        {
            // Skip the first line of stderr: RemoteCommandRunner prints it, and it only names the node.
            var said = error.ToString().Split('\n', StringSplitOptions.RemoveEmptyEntries).Skip(1);
            throw new InvalidDataException($"its cpctl, which may be older, gave no report: {string.Join(' ', said)}");
        }

        return
        [
            .. from one in findings.OfType<JsonObject>()
            let severity = Enum.TryParse<Severity>($"{one["severity"]}", ignoreCase: true, out var known) ? known : Severity.Error
            select new Finding(severity, null, $"{one["message"]}", "") { Check = $"{one["check"]}" },
        ];
    }
}
