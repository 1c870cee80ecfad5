using Cpctl.Api.Contract;
using Cpctl.Cli.Terminal;
using Cpctl.Workstation.Ssh;

namespace Cpctl.Cli.Tests.Apply;

[Trait("Category", "Unit")]
public sealed class RemoteFailureTests
{
    [Fact]
    public void Failure_AnErrorOfTheHostsCpctl_KeepsItsPartsAndExitCode()
    {
        using var printed = new StringWriter();
        CliErrorWriter.Write(new TerminalWriter(printed), new CpctlException(ExitCode.Refused, "what", "one\ntwo", "remedy"));

        var failure = new RemoteScriptResult(3, "", $"[  0.1s] preflight: started\n{printed}").Failure("join");

        Assert.Equal(
            (ExitCode.Refused, "join failed: what", "one\ntwo", "remedy"),
            (failure.Code, failure.What, failure.Why, failure.Remedy)
        );
    }
}
