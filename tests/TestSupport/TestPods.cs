using Cpctl.Api.Contract.Resources;

namespace Cpctl.TestSupport;

internal static class TestPods
{
    public static Pod Pod(string name, string? owner, string phase) =>
        new()
        {
            Metadata = new ObjectMeta
            {
                Name = name,
                Namespace = "default",
                Uid = name,
                OwnerReferences = owner is null ? null : [new OwnerReference { Kind = owner, Controller = true }],
            },
            Spec = new PodSpec { NodeName = "w1" },
            Status = new PodStatus { Phase = phase },
        };
}
