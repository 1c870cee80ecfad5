using System.CommandLine;

namespace Cpctl.Cli.Release;

/// <summary>The command-line options that describe one release.</summary>
internal sealed class ReleaseOptions
{
    private readonly Option<string?> _kubernetes = new("--kubernetes")
    {
        Description = "Add a release with this version of Kubernetes.",
        HelpName = "vX.Y.Z",
    };

    private readonly Option<string?> _etcd = new("--etcd") { Description = "Its version of etcd.", HelpName = "X.Y.Z" };

    private readonly Option<string?> _cpctl = new("--cpctl")
    {
        Description = "Its version of cpctl. [default: none, clusters keep theirs]",
        HelpName = "X.Y.Z",
    };

    private readonly Option<string?> _name = new("--name")
    {
        Description = "Its name. [default: the version of Kubernetes]",
        HelpName = "NAME",
    };

    private readonly Option<string[]> _channels = Repeatable("--channel", "NAME", "Channel that it is in. Repeatable. [default: stable]");

    private readonly Option<string[]> _from = Repeatable(
        "--from",
        "vX.Y.Z",
        "Version of Kubernetes that may be upgraded to it directly. Repeatable. [default: every one]"
    );

    private readonly Option<string[]> _images = Repeatable(
        "--image",
        "COMPONENT@sha256:…",
        "Digest of etcd, kube-apiserver, kube-controller-manager, kube-scheduler, kube-proxy, kubelet, coredns or cpctl. Repeatable."
    );

    private readonly Option<string[]> _fixes = Repeatable("--security-fix", "ID", "Vulnerability that earlier releases have. Repeatable.");

    private readonly Option<string[]> _faults = Repeatable("--known-fault", "TEXT", "Fault that people should know of. Repeatable.");

    public Option<string?> ImageRepository { get; } =
        new("--image-repository")
        {
            Description = "Pin its other images to the digests that their tags have here, as in spec.imageRepository.",
            HelpName = "REPOSITORY",
        };

    public void AddTo(Command command)
    {
        Option[] details = [_cpctl, _name, _channels, _from, _images, ImageRepository, _fixes, _faults];
        foreach (var option in details.Prepend(_etcd).Prepend(_kubernetes))
            command.Add(option);
        command.Validators.Add(result =>
        {
            if (result.GetValue(_kubernetes) is null != result.GetValue(_etcd) is null)
            {
                result.AddError("--kubernetes and --etcd belong together.");
            }
            else if (
                result.GetValue(_kubernetes) is null
                && details.FirstOrDefault(option => result.GetResult(option) is { Implicit: false }) is { } detail
            )
            {
                result.AddError($"{detail.Name} describes a release: name that with --kubernetes and --etcd.");
            }
        });
    }

    /// <summary>The release that the options describe; null without --kubernetes.</summary>
    public Cpctl.Api.Contract.Resources.Release? Of(ParseResult parsed) =>
        parsed.GetValue(_kubernetes) is not { } kubernetes
            ? null
            : new()
            {
                Name = parsed.GetValue(_name) ?? kubernetes,
                Kubernetes = kubernetes,
                Etcd = parsed.GetValue(_etcd) ?? "",
                Cpctl = parsed.GetValue(_cpctl),
                Channels = parsed.GetValue(_channels) is { Length: > 0 } channels ? channels : ["stable"],
                From = parsed.GetValue(_from) ?? [],
                Images = parsed.GetValue(_images) ?? [],
                SecurityFixes = parsed.GetValue(_fixes) ?? [],
                KnownFaults = parsed.GetValue(_faults) ?? [],
            };

    private static Option<string[]> Repeatable(string name, string value, string description) =>
        new(name)
        {
            Description = description,
            HelpName = value,
            DefaultValueFactory = _ => [],
        };
}
