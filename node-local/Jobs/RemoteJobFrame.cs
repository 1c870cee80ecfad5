using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using System.Threading.Channels;

namespace Cpctl.NodeLocal.Jobs;

/// <summary>One message between the workstation and a job. A change that breaks either side needs a new protocol version.</summary>
public sealed record RemoteJobFrame(FrameKind Kind, byte[] Payload)
{
    public string Text => Encoding.UTF8.GetString(Payload);

    /// <exception cref="ChannelClosedException">The payload is not a number.</exception>
    public int Number =>
        int.TryParse(Text, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : throw new ChannelClosedException($"the frame {Kind} has no number");

    public static RemoteJobFrame Of(FrameKind kind, string text = "") => new(kind, Encoding.UTF8.GetBytes(text));

    public static RemoteJobFrame Of(FrameKind kind, int number) => Of(kind, number.ToString(CultureInfo.InvariantCulture));

    public static RemoteJobFrame Of<T>(FrameKind kind, T value, JsonTypeInfo<T> type) =>
        new(kind, JsonSerializer.SerializeToUtf8Bytes(value, type));

    /// <summary>Splits bytes into as many frames as they need.</summary>
    public static RemoteJobFrame[] Split(FrameKind kind, byte[] bytes) =>
        [.. bytes.Chunk(FrameChannel.LongestPayload).Select(part => new RemoteJobFrame(kind, part))];

    /// <exception cref="ChannelClosedException">The payload is not a JSON object of the given type.</exception>
    public T Read<T>(JsonTypeInfo<T> type)
        where T : class
    {
        try
        {
            return JsonSerializer.Deserialize(Payload, type) ?? throw new JsonException("it is null");
        }
        catch (JsonException e)
        {
            throw new ChannelClosedException($"the frame {Kind} is invalid", e);
        }
    }
}

public enum FrameKind
{
    /// <summary>The workstation's first frame, with the number of output frames that it has already received.</summary>
    Attach = 0,

    /// <summary>The job's first frame, with its <see cref="JobGreeting"/>.</summary>
    Greeting = 1,

    /// <summary>The name of a file, whose content follows in <see cref="Data"/> frames. Both sides send files.</summary>
    File = 2,
    Data = 3,

    /// <summary>Starts the command in the <see cref="RemoteJobRequest"/>. The workstation sends it after uploading its files.</summary>
    Start = 4,
    Output = 5,
    Error = 6,

    /// <summary>Tells the workstation that the command waits for a line of input. The payload is the prompt's sequence number.</summary>
    Question = 7,

    /// <summary>The user's answer to a prompt: its number, a space, and the line.</summary>
    Answer = 8,
    Interrupt = 9,

    /// <summary>The command's exit code, which the job sends after the output and the result file.</summary>
    Exit = 10,

    /// <summary>The workstation has received all results, so the job removes its files and exits.</summary>
    Done = 11,

    /// <summary>A chunk of input: stdin for the next <see cref="Query"/>, or a backup's decryption keys for <see cref="Start"/>.</summary>
    Input = 12,

    /// <summary>
    /// A <see cref="RemoteJobRequest"/> that the workstation sends before <see cref="Start"/> to inspect backups on the node, so that it
    /// can work out which decryption keys to upload. The job runs the request and answers with its output and exit code.
    /// </summary>
    Query = 13,

    /// <summary>A keep-alive, which the workstation sends regularly once the command has started.</summary>
    Heartbeat = 14,

    /// <summary>
    /// Sent instead of <see cref="Attach"/> to forward a loopback port of the node. The rest of the connection carries that port's traffic.
    /// </summary>
    Forward = 15,
}
