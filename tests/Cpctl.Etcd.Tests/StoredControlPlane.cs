using Cpctl.Api.Contract.Resources;

namespace Cpctl.Etcd.Tests;

/// <summary>Writes and reads the ControlPlane of a fake API.</summary>
internal static class StoredControlPlane
{
    internal static ControlPlane PutControlPlane(this FakeKubernetes api, EtcdClusterStatus etcd)
    {
        var controlPlane = new ControlPlane
        {
            Metadata = new() { Name = ControlPlane.OnlyName },
            Status = new() { Etcd = etcd },
        };
        api.Put(ResourceTypes.ControlPlanes, controlPlane);
        return controlPlane;
    }

    internal static ControlPlane GetControlPlane(this FakeKubernetes api) =>
        api.Get(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName);
}
