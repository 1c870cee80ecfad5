using System.CommandLine;
using Cpctl.Api.Contract;
using Cpctl.Cli.Help;
using Cpctl.Cli.Options;
using Cpctl.Cli.Services;
using Cpctl.Recovery.Creation;
using Cpctl.Recovery.Drills;
using Cpctl.Recovery.PointsInTime;

namespace Cpctl.Cli.Backup;

internal static class BackupCommand
{
    public static Command Create(CliServices services) =>
        new("backup", "Create, check and manage backups of the cluster.")
        {
            CreateCreate(services),
            CreateInspect(services),
            CreateVerify(services),
            CreateKeygen(services),
            BackupBrowseCommands.CreateOpen(services),
            BackupBrowseCommands.CreateDiff(services),
            BackupStoreCommands.CreateList(services),
            BackupLogCommand.Create(services),
            BackupStoreCommands.CreatePrune(services),
            BackupStoreCommands.CreateCopy(services),
            BackupScheduleCommands.CreatePause(services),
            BackupScheduleCommands.CreateResume(services),
        };

    private static CommandWithLongHelp CreateCreate(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "create",
            "Create an encrypted backup of the cluster. Runs on a control-plane node; works without the API server.",
            """
            The file contains etcd's data, the private keys of all CAs, the service-account keys, the encryption keys and the
            node's revision. The data is read from a follower if possible, to spare the leader. It is checked before it is
            encrypted, and the file is read back before it gets its final name. Each recipient can open the file, with cpctl or
            with age and tar.
            On a control-plane node of kubeadm, the file has kubeadm's files and a ControlPlane derived from them in place of the
            revision. If `cpctl restore` would refuse such a bundle, the file stays and the exit code is 1.
            Exit codes: 0 created and verified, 1 verification failed and the file was removed, 2 not on a control-plane node, 3
            no recipient, no space, the file exists, another backup runs for too long, or a node of kubeadm lacks keys, 4 etcd does
            not answer.

            Examples:
              cpctl backup create --recipient age1… -o /mnt/backups/today.tar.age
              cpctl backup create -r age1… -r age1… --dry-run
              cpctl backup create --host admin@10.0.0.1 -o today.tar.age
            """
        );
        var recipients = command.AddList(
            "--recipient",
            "RECIPIENT",
            "Recipient (age1…) whose key can open the backup. Repeatable. [default: those of spec.backup]",
            "-r"
        );
        var output = command.AddText("--output", "FILE", "File to write. [default: cpctl-<time>.tar.age in the current directory]", "-o");
        var plaintext = command.AddFlag("--plaintext", "Do not encrypt the backup. Whoever reads the file controls the cluster.");
        var compress = command.AddFlag("--compress", "Compress the backup with zstd.");
        var dryRun = command.AddOption(CommonOptions.DryRun("Show which member would be read and what would be written. Changes nothing."));
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                // Use this node's admin.conf. If $KUBECONFIG named another cluster, the backup would be encrypted to that cluster's keys.
                var backup = new BackupCreateCommand(services, services.Console.Error, BackupBrowseOptions.Live(services))
                {
                    Compress = parsed.GetValue(compress),
                };
                var file = await backup.RunAsync(
                    parsed.GetValue(output),
                    parsed.GetValue(recipients) ?? [],
                    parsed.GetValue(plaintext),
                    parsed.GetValue(dryRun),
                    cancellationToken
                );
                if (!parsed.GetValue(dryRun))
                    await services.Console.Out.WriteLineAsync(file);
            }
        );
        return command;
    }

    private static CommandWithLongHelp CreateInspect(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "inspect",
            "Check a backup and summarise its contents. Needs neither a cluster nor etcd.",
            """
            The command reads cpctl's bundles and plain etcd snapshots completely: it checks every file against the manifest, the
            SHA-256 that etcd appends, every page and every key. It writes no decrypted data to disk. HASH and TOTAL KEYS are the
            values that `etcdutl snapshot status` prints.
            Exit codes: 0 good, 1 damaged or encrypted for other keys, 2 unreadable or no key given.

            Examples:
              cpctl backup inspect today.tar.age --identity recovery.key
              cpctl backup inspect snapshot.db -o json | jq '.types[0]'
            """
        );
        var file = command.AddArgument(File());
        var identity = command.AddOption(PointInTimeOptions.Identity());
        var output = command.AddOption(CommonOptions.Output());
        command.SetAction(
            async (parsed, cancellationToken) =>
                await new OfflineInspectHandler(services).BackupAsync(
                    await LocationAsync(services, parsed.GetValue(file), at: null, cancellationToken),
                    parsed.GetValue(identity) ?? [],
                    output.Of(parsed),
                    cancellationToken
                )
        );
        return command;
    }

    private static CommandWithLongHelp CreateVerify(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "verify",
            "Check a backup and print the result in one line; optionally test its restore.",
            """
            The command makes the same checks as `cpctl backup inspect`. With --drill it also restores the bundle: it starts an
            etcd and an API server from the bundle's data and keys, on loopback only, and compares their answers with what the
            bundle contains. This needs memory for an API server, and space for the data in /var/lib/cpctl. It does not touch the
            running cluster, and it removes everything afterwards. If the cluster has an EtcdBackup for the bundle, the result is
            recorded there. With --at and a directory or a bucket, the drill restores that moment of a continuous backup.
            Exit codes: 0 good, 1 damaged, encrypted for other keys or restored with a wrong result, 2 unreadable or no key given,
            3 no space or another drill is running.

            Examples:
              cpctl backup verify today.tar.age --identity recovery.key
              cpctl backup verify /srv/backups/cpctl-20261123T101509Z-cp1.tar.age --identity recovery.key --drill
            """
        );
        var file = command.AddArgument(File());
        var identity = command.AddOption(PointInTimeOptions.Identity());
        var drill = command.AddFlag(
            "--drill",
            "Also restore the backup beside the running cluster and compare the result. Runs on a control-plane node."
        );
        var at = command.AddOption(PointInTimeOptions.At());
        var dryRun = command.AddOption(CommonOptions.DryRun("With --drill: show what would be restored, and where. Changes nothing."));
        command.Validators.Add(parsed =>
        {
            if (parsed.GetValue(at) is not null && !parsed.GetValue(drill))
                parsed.AddError("--at works only with --drill. `cpctl backup log` verifies the segments without restoring them.");
            if (parsed.GetValue(dryRun) && !parsed.GetValue(drill))
                parsed.AddError("--dry-run works only with --drill: without it, nothing is changed.");
        });
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                var location = await LocationAsync(services, parsed.GetValue(file), parsed.GetValue(at), cancellationToken);
                var source = new BackupSource(location, parsed.GetValue(at), parsed.GetValue(identity) ?? []);
                if (!parsed.GetValue(drill))
                    return await new OfflineInspectHandler(services).VerifyAsync(location, source.Identities, cancellationToken);
                if (parsed.GetValue(dryRun))
                    return await DrillDryRun.RunAsync(services, source, cancellationToken);

                var restore = new BackupDrillCommand(services.Backups, services.Console.Out, services.Console.Error);
                await restore.RunAsync(source, cancellationToken);
                return (int)ExitCode.Done;
            }
        );
        return command;
    }

    private static CommandWithLongHelp CreateKeygen(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "keygen",
            "Create a recovery key.",
            """
            The command writes a key file in age's format that only its owner can read (mode 0600), and prints the recipient for
            which to encrypt backups.

            Examples:
              cpctl backup keygen -o recovery.key
            """
        );
        var output = command.AddRequired("--output", "FILE", "File to write the key to. It must not exist.", "-o");
        var dryRun = command.AddOption(CommonOptions.DryRun("Check that the file does not exist. Writes nothing."));
        command.SetAction((parsed, _) => new BackupKeygenHandler(services).RunAsync(parsed.GetValue(output)!, parsed.GetValue(dryRun)));
        return command;
    }

    private static Task<string> LocationAsync(CliServices services, string? given, string? at, CancellationToken cancellationToken) =>
        BackupLocation.OrDefaultAsync(services.Backups, given, at, isBundle: at is null, services.Console.Error, cancellationToken);

    private static Argument<string?> File() =>
        new("file")
        {
            Description =
                "Bundle, or etcd snapshot (also compressed with gzip or zstd); - reads standard input. For a bundle also s3://BUCKET/NAME."
                + " [default: the cluster's newest bundle]",
            Arity = ArgumentArity.ZeroOrOne,
        };
}
