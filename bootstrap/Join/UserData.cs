using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Pki.Joining;
using Cpctl.Pki.Signers;

namespace Cpctl.Bootstrap.Join;

/// <summary>
/// Builds, without I/O, the cloud-init or Ignition user data with which a new machine joins as a worker at its first boot. Both formats
/// write the join token to a file, and enable a systemd unit that runs <c>cpctl join</c> until it succeeds.
/// </summary>
/// <param name="endpoint">HOST:PORT, checked by <see cref="RequirePlain"/>.</param>
public sealed class UserData(string endpoint, AuthorityPin pin, BootstrapToken token)
{
    private const string Unit = "cpctl-join.service";
    private const string TokenFile = "/etc/cpctl-join.token";

    public string TokenId => token.Id;

    /// <summary>
    /// The text of the systemd unit that runs <c>cpctl join</c>. It does not retry exit code 2: the cluster refused the token, name or
    /// address. A successful join deletes the token's file, so the unit does not run at later boots, even after <c>cpctl reset</c>.
    /// </summary>
    private string UnitText =>
        $"""
            [Unit]
            Description=Join the cluster as a worker
            Wants=network-online.target
            After=network-online.target containerd.service
            ConditionPathExists={TokenFile}
            StartLimitIntervalSec=0

            [Service]
            ExecStart=/bin/sh -c 'cpctl join "{endpoint}" --worker --token-file {TokenFile} --ca-cert-hash {pin} && rm {TokenFile}'
            SyslogIdentifier=cpctl-join
            Restart=on-failure
            RestartSec=15
            RestartPreventExitStatus=2

            [Install]
            WantedBy=multi-user.target

            """;

    public string CloudInit() =>
        "#cloud-config\n"
        + Yaml.Write(
            new JsonObject
            {
                ["write_files"] = new JsonArray(
                    CloudInitFile(TokenFile, "0600", token.Value),
                    CloudInitFile($"/etc/systemd/system/{Unit}", "0644", UnitText)
                ),
                ["runcmd"] = new JsonArray($"systemctl enable --now --no-block {Unit}"),
            }
        );

    /// <summary>Builds an Ignition config of spec version 3.0.0, which every Ignition 2 release reads.</summary>
    public JsonObject Ignition() =>
        new()
        {
            ["ignition"] = new JsonObject { ["version"] = "3.0.0" },
            ["storage"] = new JsonObject
            {
                ["files"] = new JsonArray(
                    new JsonObject
                    {
                        ["path"] = TokenFile,
                        ["mode"] = (int)(UnixFileMode.UserRead | UnixFileMode.UserWrite),
                        ["contents"] = new JsonObject { ["source"] = $"data:,{token.Value}" },
                    }
                ),
            },
            ["systemd"] = new JsonObject
            {
                ["units"] = new JsonArray(
                    new JsonObject
                    {
                        ["name"] = Unit,
                        ["enabled"] = true,
                        ["contents"] = UnitText,
                    }
                ),
            },
        };

    /// <exception cref="CpctlException">Exit code 1: the endpoint has a character that a shell or systemd would expand.</exception>
    internal static void RequirePlain(string endpoint)
    {
        if (!endpoint.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '.' or '-' or ':' or '[' or ']'))
        {
            throw new CpctlException(
                ExitCode.Failed,
                "the cluster's endpoint can't be written into user data",
                $"status.endpoint of the ControlPlane is '{endpoint}', which is not HOST:PORT",
                "Check `cpctl status`, and set spec.controlPlaneEndpoint."
            );
        }
    }

    private static JsonObject CloudInitFile(string path, string permissions, string content) =>
        new()
        {
            ["path"] = path,
            ["permissions"] = permissions,
            ["content"] = content,
        };
}
