using Cpctl.DevCluster;
using Cpctl.DevCluster.Nodes;
using Cpctl.DevCluster.Processes;

namespace Cpctl.EndToEnd.Tests.Machines;

/// <summary>Installs Debian's packages on a node, which reaches no mirror itself.</summary>
internal static class DebianPackages
{
    public static async Task InstallAsync(Node node, params string[] packages)
    {
        var cancellation = TestContext.Current.CancellationToken;
        var fetch = new Command(DevPaths.Tool("binaries/fetch-missing.sh"), packages)
        {
            Input = await node.ReadFileAsync("/var/lib/dpkg/status", cancellation),
        };
        await node.CopyInAsync((await fetch.RunAsync(cancellation)).EnsureSuccess().Output.Trim(), "/root/packages", cancellation);
        await node.BashAsync(
            "cp /root/packages/*.deb /var/cache/apt/archives; DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-download "
                + "--no-install-recommends --option=DPkg::Options::=--force-unsafe-io /root/packages/*.deb"
        );
    }
}
