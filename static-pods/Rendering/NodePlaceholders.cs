using System.Globalization;
using System.Text.RegularExpressions;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Text;
using Cpctl.Api.Node;
using Cpctl.StaticPods.Revisions;

namespace Cpctl.StaticPods.Rendering;

/// <summary>
/// The closed list of what differs between nodes. A revision names them as {{name}}; the agent puts in its own values.
/// </summary>
public static partial class NodePlaceholders
{
    /// <summary>The Kubernetes node name.</summary>
    public const string NodeName = "{{nodeName}}";

    /// <summary>The node's address.</summary>
    public const string NodeIp = "{{nodeIP}}";

    /// <summary>
    /// Both addresses of the node, with a comma between them. Only in clusters with dual stack: agents of earlier releases don't know it.
    /// </summary>
    public const string NodeIps = "{{nodeIPs}}";

    /// <summary>The node's address as a URL's host: in brackets when it is IPv6.</summary>
    public const string NodeUrlHost = "{{nodeURLHost}}";

    /// <summary>The port of the slot this API server runs on, 6444 or 6445.</summary>
    public const string SlotPort = "{{slotPort}}";

    /// <summary>The revision in which the file's component last changed.</summary>
    public const string ComponentRevision = "{{componentRevision}}";

    public static IReadOnlyList<string> All { get; } = [NodeName, NodeIp, NodeIps, NodeUrlHost, SlotPort, ComponentRevision];

    /// <summary>
    /// The files of <paramref name="revision"/> as they belong on <paramref name="node"/>, in the same order: the kubelet's are its own
    /// where the revision has such.
    /// </summary>
    /// <param name="slotPort">The slot on which this revision's API server is to run.</param>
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

    /// <summary>The first placeholder in a text that is not on the list; null when there is none.</summary>
    internal static string? Unknown(string text) =>
        Placeholder().Matches(text).Select(match => match.Value).FirstOrDefault(found => !All.Contains(found, StringComparer.Ordinal));

    /// <summary>
    /// The runtime's socket has no placeholder: containerd's usual one stands for it, in what the kubelet and the agent are told. So
    /// revisions of earlier releases fit every node, and agents of earlier releases, which know no placeholder for it, take revisions of
    /// this one.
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
