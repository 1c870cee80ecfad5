using System.CommandLine;
using Cpctl.Cli.Options;

namespace Cpctl.Cli.Release;

/// <summary>The command-line options that describe one release.</summary>
internal sealed class ReleaseOptions
{
    private readonly Option<string?> _kubernetes;
    private readonly Option<string?> _etcd;
    private readonly Option<string?> _cpctl;
    private readonly Option<string?> _name;
    private readonly Option<string[]> _channels;
    private readonly Option<string[]> _from;
    private readonly Option<string[]> _images;
    private readonly Option<string[]> _fixes;
    private readonly Option<string[]> _faults;

    public ReleaseOptions(Command command)
    {
        _kubernetes = command.AddText("--kubernetes", "vX.Y.Z", "Add a release with this version of Kubernetes.");
        _etcd = command.AddText("--etcd", "X.Y.Z", "Its version of etcd.");
        _cpctl = command.AddText("--cpctl", "X.Y.Z", "Its version of cpctl. [default: none, clusters keep theirs]");
        _name = command.AddText("--name", "NAME", "Its name. [default: the version of Kubernetes]");
        _channels = command.AddList("--channel", "NAME", "Channel that it is in. Repeatable. [default: stable]");
        _from = command.AddList(
            "--from",
            "vX.Y.Z",
            "Version of Kubernetes that may be upgraded to it directly. Repeatable. [default: every one]"
        );
        _images = command.AddList(
            "--image",
            "COMPONENT@sha256:…",
            "Digest of etcd, kube-apiserver, kube-controller-manager, kube-scheduler, kube-proxy, kubelet, coredns or cpctl. Repeatable."
        );
        ImageRepository = command.AddText(
            "--image-repository",
            "REPOSITORY",
            "Pin its other images to the digests that their tags have here, as in spec.imageRepository."
        );
        _fixes = command.AddList("--security-fix", "ID", "Vulnerability that earlier releases have. Repeatable.");
        _faults = command.AddList("--known-fault", "TEXT", "Fault that people should know of. Repeatable.");
        Option[] details = [_cpctl, _name, _channels, _from, _images, ImageRepository, _fixes, _faults];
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

    public Option<string?> ImageRepository { get; }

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
}
