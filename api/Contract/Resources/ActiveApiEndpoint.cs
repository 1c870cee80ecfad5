namespace Cpctl.Api.Contract.Resources;

/// <summary>
/// Provides the API endpoint that the cluster uses now. This can differ from spec.controlPlaneEndpoint, because the cluster switches to a
/// new endpoint only after that endpoint works.
/// </summary>
public static class ActiveApiEndpoint
{
    extension(ControlPlane controlPlane)
    {
        /// <summary>
        /// The API endpoint (host:port) that the cluster uses: the status's endpoint, or else the spec's; null if neither is set.
        /// </summary>
        public string? Endpoint => controlPlane.Status?.Endpoint ?? controlPlane.Spec.ControlPlaneEndpoint;

        /// <summary>Returns a copy of the ControlPlane whose spec names the endpoint that the cluster uses now.</summary>
        public ControlPlane WithEndpointInUse() =>
            controlPlane with
            {
                Spec = controlPlane.Spec with { ControlPlaneEndpoint = controlPlane.Endpoint },
            };
    }
}
