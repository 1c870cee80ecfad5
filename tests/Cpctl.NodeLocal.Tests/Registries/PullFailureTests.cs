using Cpctl.NodeLocal.Registries;

namespace Cpctl.NodeLocal.Tests.Registries;

/// <summary>Messages of containerd 1.6 about pulls from Debian's docker-registry, with one thing wrong each.</summary>
[Trait("Category", "Unit")]
public sealed class PullFailureTests
{
    private const string Pull =
        "container runtime at /run/containerd/containerd.sock: PullImage r.example/etcd:1: failed to pull and unpack image \"r.example/etcd:1\": ";
    private const string Resolve = Pull + "failed to resolve reference \"r.example/etcd:1\": ";
    private const string Request = Resolve + "failed to do request: Head \"https://r.example/v2/etcd/manifests/1\": ";
    private const string Status = Resolve + "pulling from host r.example failed with status code [manifests 1]: ";
    private const string Layer = "sha256:c6946699403895e953c76d179ab29cd94158cbc11dd73bc75d23dc1c677931ae";

    [Theory]
    [InlineData(Status + "401 Unauthorized", "refuses access", "credentials")]
    [InlineData(Status + "403 Forbidden", "refuses access", "credentials")]
    [InlineData(Resolve + "r.example/etcd:1: not found", "does not have it", "version")]
    [InlineData(
        Pull
            + "failed to copy: httpReadSeeker: failed open: could not fetch content descriptor "
            + Layer
            + " (application/vnd.oci.image.layer.v1.tar) from remote: not found",
        "does not have it",
        "Push"
    )]
    [InlineData(Status + "429 Too Many Requests", "limits how often", "Wait")]
    [InlineData(Status + "500 Internal Server Error", "does not work", "log")]
    [InlineData(Status + "503 Service Unavailable", "does not work", "log")]
    [InlineData(
        Pull
            + "failed commit on ref \"layer-"
            + Layer
            + "\": unexpected commit digest sha256:05b1, expected "
            + Layer
            + ": failed precondition",
        "damaged content",
        "mirrors"
    )]
    [InlineData(Pull + "failed to read expected number of bytes: unexpected EOF", "damaged content", "Push")]
    [InlineData(
        Pull
            + "failed to extract layer "
            + Layer
            + ": mount callback failed on /var/lib/containerd/tmpmounts/containerd-mount2489507931: write /var/lib/containerd/tmpmounts/containerd-mount2489507931/usr/local/bin/etcd: no space left on device: unknown",
        "disk is full",
        "crictl rmi"
    )]
    [InlineData(Request + "x509: certificate signed by unknown authority", "not trusted", "spec.registries")]
    [InlineData(Request + "dial tcp: lookup r.example: no such host", "can't be reached", "cpctl images load")]
    [InlineData(Request + "dial tcp 127.0.0.1:9: connect: connection refused", "can't be reached", "network")]
    [InlineData(Pull + "something new", "something new", "container runtime reports")]
    public void Of_Message_SaysWhyAndWhatToDo(string said, string why, string remedy)
    {
        var failure = PullFailure.Of(said, "there are none");
        Assert.Contains(why, failure.Why, StringComparison.Ordinal);
        Assert.Contains(remedy, failure.Remedy, StringComparison.Ordinal);
        Assert.DoesNotContain(Pull, failure.Why, StringComparison.Ordinal);
        Assert.Equal(said.Contains("429", StringComparison.Ordinal), failure.IsRateLimited);
    }

    [Fact]
    public void Of_RefusedAccess_TellsWhichCredentialsWereUsed() =>
        Assert.EndsWith(
            "credentials: there is no /var/lib/kubelet/config.json",
            PullFailure.Of(Resolve + "unexpected status: 401 Unauthorized", "there is no /var/lib/kubelet/config.json").Why,
            StringComparison.Ordinal
        );
}
