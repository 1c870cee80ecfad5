using Cpctl.NodeLocal.Registries;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.StaticPods.Upgrades;

/// <summary>Which control-plane nodes have the images of the wanted versions.</summary>
internal static class UpgradeImageCheck
{
    /// <summary>The prefixes that a runtime adds to an image name without a registry or path.</summary>
    private static readonly string[] Implied = ["", "docker.io/", "docker.io/library/"];

    public static IReadOnlyList<ImagePresence> Of(UpgradePlanInputs facts)
    {
        string[] images =
        [
            Images.Etcd(facts.Wanted),
            Images.ApiServer(facts.Wanted),
            Images.ControllerManager(facts.Wanted),
            Images.Scheduler(facts.Wanted),
            .. facts.Wanted.Kubelet?.Source is { IsImage: true } source ? [Images.Kubelet(facts.Wanted, source)] : Array.Empty<string>(),
            .. Images.OfAddOns(facts.Wanted),
        ];
        return
        [
            .. from node in facts.Nodes
            where node.IsControlPlane
            from image in images
            select new ImagePresence(
                node.Name,
                image,
                Has(node, image) ? true
                    : node.NamesAllImages ? false
                    : null
            ),
        ];
    }

    /// <summary>
    /// Whether a node has an image. The canonical name is compared too, because a kubelet reports NAME:TAG@DIGEST without the tag.
    /// </summary>
    private static bool Has(UpgradeNode node, string image) =>
        node.Images.Contains(ImageName.Canonical(image)) || Implied.Any(prefix => node.Images.Contains(prefix + image));
}
