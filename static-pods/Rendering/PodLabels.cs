using Cpctl.Api.Contract.Configuration;

namespace Cpctl.StaticPods.Rendering;

/// <summary>Labels by which cpctl recognises its static pods.</summary>
public static class PodLabels
{
    /// <summary>The label that names the pod's component, one of <see cref="ComponentNames"/>.</summary>
    public const string Component = "cpctl.dev/component";

    /// <summary>The revision in which the pod's content last changed.</summary>
    public const string Revision = "cpctl.dev/revision";
}
