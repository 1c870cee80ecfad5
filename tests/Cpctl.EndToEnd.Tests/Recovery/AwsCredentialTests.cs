using System.Diagnostics;
using Cpctl.DevCluster.Images;

namespace Cpctl.EndToEnd.Tests.Recovery;

/// <summary>
/// Which identity and region sign the requests to a bucket. It needs no node, but the published program: the SDK caches its
/// settings for a process, and its roles fail in their own ways under Native AOT.
/// </summary>
[Trait("Category", "Nodes")]
public sealed class AwsCredentialTests : IDisposable
{
    private const string Instance = "AWS_EC2_METADATA_DISABLED=false";
    private const string Role = "arn:aws:iam::123456789012:role";

    private const string Profiles = $"""
        [profile keys]
        aws_access_key_id = keys
        aws_secret_access_key = s
        region = eu-west-1
        [profile first]
        role_arn = {Role}/first
        source_profile = keys
        [profile second]
        role_arn = {Role}/second
        source_profile = first
        region = eu-north-1
        [profile of-instance]
        role_arn = {Role}/backups
        credential_source = Ec2InstanceMetadata
        [profile refused]
        role_arn = {Role}/refused
        source_profile = keys
        [profile process]
        credential_process = cat process.json
        [profile sso]
        sso_start_url = start
        sso_region = us-east-1
        sso_account_id = 123456789012
        sso_role_name = backups
        """;

    private readonly LoopbackAws _aws = new();
    private readonly DirectoryInfo _home = TemporaryFolder.Create();

    public AwsCredentialTests()
    {
        Write("config", Profiles);
        Write("token", "jwt\n");
        Write("damaged", "[default]\nthe-secret-on-a-line-of-its-own\n");
        Write("process.json", """{"Version": 1, "AccessKeyId": "process", "SecretAccessKey": "s"}""");

        _home.CreateSubdirectory(".aws/sso/cache");

        // The name is the SHA-1 of the start URL.
        Write(
            ".aws/sso/cache/2b020927d3c6eb407223a1baa3d6ce3597a3f88d.json",
            """{"startUrl": "start", "region": "us-east-1", "accessToken": "login", "expiresAt": "2099-01-01T00:00:00Z"}"""
        );

        // A program in the current directory must not replace the shell that runs credential_process.
        File.CreateSymbolicLink(Path.Combine(_home.FullName, "sh"), "/bin/false");
    }

    public void Dispose()
    {
        _aws.Dispose();
        _home.Delete(recursive: true);
    }

    [Theory]
    [InlineData("key us-east-1 session", "AWS_ACCESS_KEY_ID=key", "AWS_SECRET_ACCESS_KEY=s", "AWS_SESSION_TOKEN=session", Instance)]
    [InlineData("second-by-first-by-keys eu-north-1 t", "AWS_PROFILE=second")]
    [InlineData("backups-by-instance us-east-1 t", "AWS_PROFILE=of-instance", Instance)]
    [InlineData("process us-west-2", "AWS_PROFILE=process", "AWS_DEFAULT_REGION=us-west-2")]
    [InlineData("sso-login us-east-1 t", "AWS_PROFILE=sso")]
    [InlineData("pod-by-jwt us-east-1 t", $"AWS_ROLE_ARN={Role}/pod", "AWS_WEB_IDENTITY_TOKEN_FILE=~/token")]
    [InlineData("container-own us-east-1 t", "AWS_CONTAINER_CREDENTIALS_FULL_URI=URL/container", "AWS_CONTAINER_AUTHORIZATION_TOKEN=own")]
    [InlineData("instance ap-south-1 t", Instance)]
    public async Task List_Settings_ChooseIdentityAndRegion(string signed, params string[] variables)
    {
        var (code, error) = await ListAsync(variables);

        Assert.True(code == 0, error);
        Assert.Equal(signed, _aws.Listed);
    }

    [Theory]
    [InlineData("no credentials were found")]
    [InlineData("AWS_SECRET_ACCESS_KEY is not set", "AWS_ACCESS_KEY_ID=key", Instance)]
    [InlineData("not trusted", "AWS_PROFILE=refused")]
    [InlineData("Line 2 in file", "AWS_SHARED_CREDENTIALS_FILE=~/damaged")]
    public async Task List_SettingsThatCantBeUsed_SaysWhy_AndAsksNoStore(string why, params string[] variables)
    {
        var (code, error) = await ListAsync(variables);

        Assert.Contains(why, error, StringComparison.Ordinal);
        Assert.DoesNotContain("the-secret", error, StringComparison.Ordinal);
        Assert.Equal((2, null), (code, _aws.Listed));
    }

    private void Write(string name, string text) => File.WriteAllText(Path.Combine(_home.FullName, name), text);

    private async Task<(int Code, string Error)> ListAsync(string[] variables)
    {
        var program = await CpctlBinary.FindAsync(Log.Progress, TestContext.Current.CancellationToken);
        var start = new ProcessStartInfo(program.Path, ["backup", "list", "s3://backups"])
        {
            WorkingDirectory = _home.FullName,
            RedirectStandardError = true,
            RedirectStandardOutput = true,
            UseShellExecute = false,
        };
        string[] common =
        [
            "HOME=~",
            "KUBECONFIG=~/none",
            "NO_PROXY=127.0.0.1",
            "no_proxy=127.0.0.1",
            "AWS_CONFIG_FILE=~/config",
            "AWS_ENDPOINT_URL=URL",
            "AWS_EC2_METADATA_SERVICE_ENDPOINT=URL",
        ];
        foreach (var pair in common.Concat(variables).Select(variable => variable.Split('=', 2)))
        {
            start.Environment[pair[0]] = pair[1]
                .Replace("URL", _aws.Url, StringComparison.Ordinal)
                .Replace("~", _home.FullName, StringComparison.Ordinal);
        }

        using var process = Process.Start(start)!;
        var error = await process.StandardError.ReadToEndAsync(TestContext.Current.CancellationToken);
        await process.WaitForExitAsync(TestContext.Current.CancellationToken);
        return (process.ExitCode, error);
    }
}
