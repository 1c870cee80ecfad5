using System.CommandLine;
using Cpctl.Cli.Help;
using Cpctl.Cli.Options;
using Cpctl.Cli.Services;
using Cpctl.Updates.Verification;

namespace Cpctl.Cli.Verify;

internal static class VerifyCommand
{
    public static Command Create(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "verify",
            "Test the whole cluster: run pods on every node and use them.",
            """
            The command creates a namespace with a random name and deletes it at the end, also when it fails or is interrupted. In
            it, it writes and reads a Secret, watches, and creates a Deployment, a Service and a pod on every node. The pods use
            the image of cpctl's agent, which every node has, so no registry is needed. A check is skipped if the cluster does not
            have what it is for, such as a Service network or DNS.
            Exit codes: 0 no check failed, 1 a check failed, 3 permissions are missing, 4 the cluster does not answer.

            Examples:
              cpctl verify
              cpctl verify -o json | jq -r '.items[] | select(.outcome == "failed") | .problems[].what'
              cpctl verify --print-role | kubectl apply -f -
              cpctl verify --conformance > e2e.log
            """
        );
        var timeout = command.AddOption(DurationOption.Create("--timeout", "How long each check may wait for the cluster. [default: 30s]"));
        var printRole = command.AddFlag("--print-role", "Print the ClusterRole that this command needs, and do nothing else.");
        var conformance = command.AddFlag(
            "--conformance",
            "Run Kubernetes' conformance suite instead, and print its log. It takes about two hours."
        );
        var image = command.AddText(
            "--image",
            "IMAGE",
            "Image of the suite. [default: conformance of the running version, from spec.imageRepository]"
        );
        var focus = command.AddText("--focus", "REGEX", "Run only the tests of the suite whose names match.");
        var dryRun = command.AddOption(CommonOptions.DryRun("Check your permissions, and run no test. Changes nothing."));
        var output = command.AddOption(CommonOptions.Output());
        var kubeconfig = command.AddOption(CommonOptions.Kubeconfig());
        command.Validators.Add(result =>
        {
            if (!result.GetValue(conformance) && (result.GetValue(image) ?? result.GetValue(focus)) is not null)
                result.AddError("--image and --focus need --conformance.");
        });
        var handler = new VerifyHandler(services);
        command.SetAction(
            (parsed, cancellationToken) =>
                parsed.GetValue(printRole) ? Task.FromResult(handler.PrintRole(output.Of(parsed)))
                : parsed.GetValue(dryRun)
                    ? handler.DryRunAsync(kubeconfig.Of(parsed), parsed.GetValue(conformance), parsed.GetValue(image), cancellationToken)
                : parsed.GetValue(conformance)
                    ? handler.ConformanceAsync(kubeconfig.Of(parsed), parsed.GetValue(image), parsed.GetValue(focus), cancellationToken)
                : handler.RunAsync(
                    kubeconfig.Of(parsed),
                    parsed.GetValue(timeout) ?? ClusterVerification.DefaultLimit,
                    output.Of(parsed),
                    cancellationToken
                )
        );
        return command;
    }
}
