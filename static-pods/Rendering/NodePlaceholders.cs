using System.Globalization;
using System.Text.RegularExpressions;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Text;
using Cpctl.NodeLocal;

namespace Cpctl.StaticPods.Rendering;

/// <summary>
/// The fixed set of values that differ between nodes. A revision contains them as {{name}}, and the agent substitutes its own values.
/// </summary>
public static partial class NodePlaceholders
{
    public const string NodeName = "{{nodeName}}";

    public const string NodeIp = "{{nodeIP}}";

    /// <summary>
    /// The node's IPv4 and IPv6 address, comma-separated. Agents of earlier releases don't know this placeholder, so it is used only in
    /// dual-stack clusters.
    /// </summary>
    public const string NodeIps = "{{nodeIPs}}";

    /// <summary>The node's address as a URL's host: in brackets when it is IPv6.</summary>
    public const string NodeUrlHost = "{{nodeURLHost}}";

    /// <summary>The API server's port: 6444 or 6445, so that an old and a new API server can run side by side on a node.</summary>
    public const string SlotPort = "{{slotPort}}";

    /// <summary>The revision in which the file's component last changed.</summary>
    public const string ComponentRevision = "{{componentRevision}}";

    public static IReadOnlyList<string> All { get; } = [NodeName, NodeIp, NodeIps, NodeUrlHost, SlotPort, ComponentRevision];

    /// <summary>
    /// Returns the files of <paramref name="revision"/> for <paramref name="node"/> in the same order, with placeholders filled and with
    /// the node's own kubelet files if the revision has any.
    /// </summary>
    /// <param name="slotPort">The port on which this revision's API server listens, 6444 or 6445.</param>
    /// <exception cref="InvalidDataException">A file names a placeholder that is not on the list.</exception>
    public static IReadOnlyList<RevisionFile> Fill(Revision revision, NodeIdentity node, int slotPort) =>
        [
            .. NodeKubeletFiles
                .Of(revision.Content.Files, node.Name)
                .Select(file => Fill(file, node, slotPort, revision.ComponentRevisions[file.Component])),
        ];

    /// <summary>One file with <paramref name="node"/>'s values in its path and text.</summary>
    /// <exception cref="InvalidDataException">The file names a placeholder that is not on the list.</exception>
    public static RevisionFile Fill(RevisionFile file, NodeIdentity node, int slotPort, long componentRevision)
    {
        var filled = file with
        {
            Path = InPlace(file.Path),
            Text = WithRuntime(file.Component, InPlace(file.Text), node.RuntimeSocket ?? RuntimeSockets.Containerd),
        };
        return filled.Path == NodeFiles.Paths.KubeletConfigFile
            ? filled with
            {
                Text = KubeletConfigRenderer.WithResolver(filled.Text, node.ResolverFile),
            }
            : filled;

        string InPlace(string text) =>
            Placeholder()
                .Replace(text, match => match.Value switch
                    {
                        NodeName => node.Name,
                        NodeIp => node.Ip,
                        NodeIps => node.Addresses,
                        NodeUrlHost => node.Ip.Contains(':', StringComparison.Ordinal) ? $"[{node.Ip}]" : node.Ip,
                        SlotPort => slotPort.ToString(CultureInfo.InvariantCulture),
                        ComponentRevision => componentRevision.ToString(CultureInfo.InvariantCulture),
                        var unknown => throw new InvalidDataException(
                            $"{file.Path} contains the placeholder {unknown}, "
                                + "which this version of cpctl does not know: a newer version wrote it"
                        ),
                    });
    }

    /// <summary>Finds the first {{placeholder}} in a text that this version of cpctl does not know; null when there is none.</summary>
    internal static string? Unknown(string text) =>
        Placeholder().Matches(text).Select(match => match.Value).FirstOrDefault(found => !All.Contains(found, StringComparer.Ordinal));

    /// <summary>
    /// Substitutes the node's runtime socket for containerd's default path in the kubelet's and agent's files. A placeholder would not
    /// work: revisions of earlier cpctl releases do not contain it, and agents of those releases would reject it.
    /// </summary>
    private static string WithRuntime(string component, string text, string socket) =>
        component switch
        {
            ComponentNames.Kubelet => text.Replace(RuntimeSockets.Containerd, socket, StringComparison.Ordinal),
            ComponentNames.Agent => text.Replace(
                Path.GetDirectoryName(RuntimeSockets.Containerd)!,
                Path.GetDirectoryName(socket),
                StringComparison.Ordinal
            ),
            _ => text,
        };

    [GeneratedRegex(@"\{\{[^{}\n]*\}\}", RegexOptions.None, RegexTimeout.Milliseconds)]
    private static partial Regex Placeholder();
}
