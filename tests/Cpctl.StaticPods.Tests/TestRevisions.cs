using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Rendering;
using Cpctl.TestSupport;

namespace Cpctl.StaticPods.Tests;

internal static class TestRevisions
{
    /// <summary>Renders revision 1, by default with <see cref="TestSpecs.Facts"/>.</summary>
    public static Revision First(ControlPlaneSpec spec, ClusterRenderInputs? facts = null) =>
        Revision.After(null, RevisionRenderer.Render(spec, facts ?? TestSpecs.Facts));

    public static string ManifestOf(this IEnumerable<RevisionFile> files, string component) =>
        files.Single(file => file.Component == component && file.IsManifest).Text;
}
