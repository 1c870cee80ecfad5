using Cpctl.Api.Contract.Resources;

namespace Cpctl.Api.Contract.Configuration;

/// <summary>Checks that manifest sets have unique names. The API server would reject duplicates only halfway through an install.</summary>
internal static class ManifestSetNameRules
{
    public static IEnumerable<ConfigProblem> Check(ControlPlaneSpec spec)
    {
        foreach (var (index, set) in spec.Manifests.Index())
        {
            var field = $"spec.manifests[{index}].name";
            if (set.Name == ManifestsReference.KubeProxy)
            {
                yield return new(
                    field,
                    $"\"{set.Name}\" is cpctl's own set",
                    "cpctl would overwrite what others change in it",
                    "Choose another name. To run a kube-proxy of your own, set spec.kubeProxy.enabled to false."
                );
            }
            else if (spec.Manifests.Take(index).Any(other => other.Name == set.Name))
            {
                yield return new(
                    field,
                    $"\"{set.Name}\" is given twice",
                    "a set has one ConfigMap",
                    "Choose another name, or put the manifests into one ConfigMap."
                );
            }
        }
    }
}
