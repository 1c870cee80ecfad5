using System.CommandLine;
using Cpctl.Cli.Help;
using Cpctl.Cli.Options;
using Cpctl.Cli.Services;
using Cpctl.Updates.Releases;
using Cpctl.Updates.Releases.Publishing;

namespace Cpctl.Cli.Release;

internal static class ReleaseCommand
{
    private static readonly TimeSpan ValidFor = TimeSpan.FromDays(30);

    public static Command Create(CliServices services) =>
        new("release", "Publish an index of releases that clusters install by themselves.")
        {
            CreateBuild(services),
            CreateSign(services),
            CreateVerify(services),
            CreatePublish(services),
        };

    private static CommandWithLongHelp CreateBuild(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "build",
            "Make an index of releases, or change one.",
            """
            Without --kubernetes and --withdraw, only its sequence and expiry change. A release with the name of an existing one replaces it,
            for example to put it into another channel; with the same versions, it keeps its date and the values that are not given. Sign
            the index again after every change.
            Exit codes: 0 written, 1 the registry lacks an image or refuses, 2 bad usage, or a file or value that no cluster would accept,
            3 an image is damaged, 4 the registry does not answer.

            Examples:
              cpctl release build index.json --kubernetes v1.36.3 --etcd 3.6.11-0 --image-repository registry.k8s.io
              cpctl release build index.json --kubernetes v1.36.4 --etcd 3.6.11-0 --security-fix CVE-2026-1234
              cpctl release build index.json --withdraw v1.36.4 --reason "the scheduler loses pods"
            """
        );
        var file = command.AddArgument<string>("file", "The index. It is made if it does not exist.");
        var options = new ReleaseOptions(command);
        var withdraw = command.AddText("--withdraw", "NAME", "Withdraw this release: nobody installs it any more.");
        var reason = command.AddText("--reason", "TEXT", "Why it is withdrawn.");
        var validFor = command.AddOption(DurationOption.Create("--ttl", "How long clusters may act on the index. [default: 720h]"));
        var dryRun = command.AddOption(CommonOptions.DryRun("Check the change and look up the images. Writes nothing."));
        var access = new RegistryAuthOptions(command);
        command.Validators.Add(result =>
        {
            if (result.GetValue(withdraw) is null != result.GetValue(reason) is null)
                result.AddError("--withdraw and --reason belong together.");
        });
        command.SetAction(
            (parsed, cancellationToken) =>
                access
                    .Handler(services, parsed)
                    .BuildAsync(
                        parsed.GetRequiredValue(file),
                        new ReleaseIndexEdit
                        {
                            Release = options.Of(parsed),
                            Withdraw = parsed.GetValue(withdraw),
                            Reason = parsed.GetValue(reason),
                            ValidFor = parsed.GetValue(validFor) ?? ValidFor,
                        },
                        parsed.GetValue(options.ImageRepository),
                        parsed.GetValue(dryRun),
                        cancellationToken
                    )
        );
        return command;
    }

    private static CommandWithLongHelp CreateSign(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "sign",
            "Sign an index of releases, in the format of minisign.",
            """
            A key with a password takes some seconds and 1 GiB of memory to open.
            Exit codes: 0 signed, 1 a file can't be used, 2 bad usage, a wrong key or password, or an index that no cluster would accept.

            Example:
              cpctl release sign index.json --key releases.key
            """
        );
        var file = command.AddArgument<string>("file", "The index. Its signature goes into the file with .minisig after the name.");
        var key = command.AddRequired("--key", "FILE", "Secret key, as `minisign -G` makes it.");
        var password = command.AddText(
            "--password-file",
            "FILE",
            $"File with the key's password in its first line. [default: ${KeyPasswordReader.Variable}, then the terminal]"
        );
        var dryRun = command.AddOption(CommonOptions.DryRun("Check the index, the key and its password. Writes nothing."));
        command.SetAction(
            (parsed, cancellationToken) =>
                new ReleaseHandler(services).SignAsync(
                    parsed.GetRequiredValue(file),
                    parsed.GetRequiredValue(key),
                    parsed.GetValue(password),
                    parsed.GetValue(dryRun),
                    cancellationToken
                )
        );
        return command;
    }

    private static CommandWithLongHelp CreateVerify(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "verify",
            "Check an index of releases and its signature, as operators do.",
            """
            In an archive, it checks the images, too. An operator also refuses an index with a lower sequence than the last one that it
            accepted.
            Exit codes: 0 operators accept it, 1 the server refuses, 2 bad usage or no index, 3 operators refuse it or it is damaged, 4 the
            server does not answer.

            Examples:
              cpctl release verify index.json --public-key "$(tail -n 1 releases.pub)"
              cpctl release verify oci://registry.example.org/releases:stable --public-key "$KEY"
            """
        );
        var source = command.AddArgument(Source());
        var keys = command.AddOption(PublicKeys());
        var output = command.AddOption(CommonOptions.Output());
        var access = new RegistryAuthOptions(command);
        command.SetAction(
            (parsed, cancellationToken) =>
                access
                    .Handler(services, parsed)
                    .VerifyAsync(parsed.GetRequiredValue(source), parsed.GetRequiredValue(keys), output.Of(parsed), cancellationToken)
        );
        return command;
    }

    private static CommandWithLongHelp CreatePublish(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "publish",
            "Copy a signed index, and images of its releases, to where clusters or mirrors get them.",
            """
            Signature and digests are verified and kept, so a mirror needs no secret key. The index is written after the images, and never
            replaces a newer one. After an interruption, run the same command again.
            Exit codes: 0 published, 1 a server refuses or lacks an image, 2 bad usage or no index, 3 the index or an image does not verify,
            or the target has a newer index, 4 a server does not answer.

            Examples:
              cpctl release publish index.json /var/www/releases --public-key "$KEY"
              cpctl release publish index.json oci://registry.example.org/releases:stable --public-key "$KEY"
              cpctl release publish https://releases.example.org/index.json site.tar --public-key "$KEY" --images-from registry.k8s.io
              cpctl release publish site.tar oci://registry.internal/releases:stable --public-key "$KEY" --images-to registry.internal/k8s
            """
        );
        var source = command.AddArgument(Source());
        var target = command.AddArgument<string>(
            "target",
            "A directory or a file NAME.json for a web server, oci://REGISTRY/REPOSITORY:TAG, or an archive NAME.tar."
        );
        var keys = command.AddOption(PublicKeys());
        var from = command.AddText(
            "--images-from",
            "REPOSITORY",
            "Copy images from here, as in spec.imageRepository. [default: from the source, if it is an archive]"
        );
        var to = command.AddText(
            "--images-to",
            "REPOSITORY",
            "Copy images to here, as in spec.imageRepository. If the target is an archive, they get this name in it."
        );
        var releases = command.AddOption(
            new Option<string[]>("--release")
            {
                Description =
                    "Copy the images of this release. Repeatable. [default: those of the archive, else all that are not withdrawn]",
                HelpName = "NAME",
            }
        );
        var dryRun = command.AddOption(CommonOptions.DryRun("Check the index and the target, list the images, and write nothing."));
        var access = new RegistryAuthOptions(command);
        command.SetAction(
            (parsed, cancellationToken) =>
                access
                    .Handler(services, parsed)
                    .PublishAsync(
                        new PublishRequest(parsed.GetRequiredValue(source), parsed.GetRequiredValue(target), parsed.GetRequiredValue(keys))
                        {
                            ImagesFrom = parsed.GetValue(from),
                            ImagesTo = parsed.GetValue(to),
                            Releases = parsed.GetValue(releases) ?? [],
                            IsDryRun = parsed.GetValue(dryRun),
                        },
                        cancellationToken
                    )
        );
        return command;
    }

    private static Argument<string> Source() =>
        new("source") { Description = "The index: a file, a directory, a URL, oci://REGISTRY/REPOSITORY:TAG, or an archive NAME.tar." };

    private static Option<string[]> PublicKeys() =>
        new("--public-key")
        {
            Description = "As in spec.updates.publicKeys: the second line of a public key file of minisign. Repeatable.",
            HelpName = "KEY",
            Required = true,
        };
}
