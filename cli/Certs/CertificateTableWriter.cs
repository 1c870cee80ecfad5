using Cpctl.Api.Contract.Text;
using Cpctl.Cli.Terminal;
using Cpctl.Cluster.Status;

namespace Cpctl.Cli.Certs;

internal static class CertificateTableWriter
{
    /// <summary>How many subject alternative names the table shows. An API server has a dozen; <c>-o json</c> lists all.</summary>
    private const int NamesShown = 2;

    public static void Write(TerminalWriter output, CertificateList list)
    {
        if (list.Source == StatusSource.Agent)
            output.WriteLine("source: this node's agent (the API server does not answer); other nodes are not shown");
        var table = new TextTable("NODE", "NAME", "SUBJECT", "NAMES", "ISSUER", "EXPIRES", "LEFT", "RENEWED BY", "STATE");
        foreach (var item in list.Items)
        {
            table.Add(
                item.Node,
                item.Name,
                item.Subject,
                Names(item.Names),
                item.Issuer,
                ReadableTime.Minutes(item.NotAfter),
                CompactDurationFormatter.Text(TimeSpan.FromSeconds(item.SecondsLeft)),
                item.RenewedBy,
                item.Served == false ? $"{item.State}, not served yet" : item.State.ToString()
            );
        }

        table.Write(output);
        foreach (var node in list.Silent)
            output.WriteLine($"{node} has not reported its certificates yet");
    }

    private static string Names(IReadOnlyList<string> names) =>
        string.Join(',', names.Take(NamesShown)) + (names.Count > NamesShown ? $" +{names.Count - NamesShown}" : "");
}
