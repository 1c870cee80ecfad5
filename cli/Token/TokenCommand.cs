using System.CommandLine;
using Cpctl.Cli.Help;
using Cpctl.Cli.Options;
using Cpctl.Cli.Services;

namespace Cpctl.Cli.Token;

internal static class TokenCommand
{
    public static Command Create(CliServices services) =>
        new("token", "Create, list and delete join tokens.") { CreateCreate(services), CreateList(services), CreateDelete(services) };

    private static CommandWithLongHelp CreateCreate(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "create",
            "Create a join token and print the complete join command.",
            """
            A control-plane token admits one node. Whoever holds it can become root of the cluster: keep it secret. A worker token
            admits any number of workers, or as many as --count says, until it expires.

            Examples:
              cpctl token create
              cpctl token create --worker --ttl 8h --description "rack 4"
              cpctl token create --worker --pool gpu
            """
        );
        var worker = command.AddFlag("--worker", "Create a token for workers instead of one for a control-plane node.");
        var ttl = command.AddOption(DurationOption.Create("--ttl", "Lifetime of the token. [default: 1h; for workers 24h]"));
        var description = command.AddText("--description", "TEXT", "Purpose of the token, shown by `cpctl token list`.");
        var pool = command.AddText("--pool", "NAME", "NodePool of the nodes that join with the token.");
        var count = command.AddOption(
            CommonOptions.WorkerCount("Number of workers that the token admits. Requires --worker. [default: any number]")
        );
        var dryRun = command.AddOption(
            CommonOptions.DryRun("Have the cluster check the token without storing it. The printed command admits nobody.")
        );
        var output = command.AddOption(CommonOptions.Output());
        var kubeconfig = command.AddOption(CommonOptions.Kubeconfig());
        command.Validators.Add(result =>
        {
            if (result.GetResult(count) is not null && result.GetResult(worker) is not { Implicit: false })
                result.AddError("--count requires --worker: a control-plane token admits one node.");
        });
        command.SetAction(
            (parsed, cancellationToken) =>
                new TokenHandler(services, kubeconfig.Of(parsed) with { IsDryRun = parsed.GetValue(dryRun) }).CreateAsync(
                    parsed.GetValue(worker),
                    parsed.GetValue(ttl),
                    parsed.GetValue(description),
                    parsed.GetValue(pool),
                    parsed.GetValue(count),
                    output.Of(parsed),
                    cancellationToken
                )
        );
        return command;
    }

    private static Command CreateList(CliServices services)
    {
        var command = new Command("list", "List join tokens with their purpose and expiry. Secrets are not shown.");
        var output = command.AddOption(CommonOptions.Output());
        var kubeconfig = command.AddOption(CommonOptions.Kubeconfig());
        command.SetAction(
            (parsed, cancellationToken) => new TokenHandler(services, kubeconfig.Of(parsed)).ListAsync(output.Of(parsed), cancellationToken)
        );
        return command;
    }

    private static Command CreateDelete(CliServices services)
    {
        var command = new Command("delete", "Delete a join token, so that no machine can join with it.");
        var id = command.AddArgument<string>("id", "Id of the token (the part before the dot), or the complete token.");
        var dryRun = command.AddOption(CommonOptions.DryRun("Check that the token exists and that you may delete it. Changes nothing."));
        var kubeconfig = command.AddOption(CommonOptions.Kubeconfig());
        command.SetAction(
            (parsed, cancellationToken) =>
                new TokenHandler(services, kubeconfig.Of(parsed) with { IsDryRun = parsed.GetValue(dryRun) }).DeleteAsync(
                    parsed.GetRequiredValue(id),
                    cancellationToken
                )
        );
        return command;
    }
}
