using AgentNet.AI.Exchanges.Sessions;

namespace AgentNet.AI.Exchanges.Transcript;

/// <summary>Shortens the JSON of a <see cref="TranscriptEntry"/>, much of which is always the same. A compressor would take more time.</summary>
internal static class EntryPacking
{
    private const byte Version = 1;
    private const int MaxLength = 8 << 10;

    private static readonly Delta Writer = new(Version, Usual.ToArray());

    // Stored entries have offsets into this text. Another text needs another version.
    private static ReadOnlySpan<byte> Usual =>
        """{"messages":[{"role":"assistant","contents":[{"$type":"functionCall","name":"","arguments":{},"informationalOnly":false,"callId":"call_"""u8
        + """ "}],"messageId":""}],"sentAt":0,"afterTurn":,"isLast":false},"isLast":true}"""u8
        + """{"messages":[{"role":"tool","contents":[{"$type":"functionResult","result":"","callId":"call_"""u8
        + """{"messages":[{"role":"user","contents":[{"$type":"text","text":""}]}],"taskId":"","sentAt":"""u8
        + """{"messages":[],"sentAt":0,"afterTurn":{"authorName":"","createdAt":"20{"$type":"reasoning","text":"""u8;

    public static byte[] Pack(byte[] json) => json.Length > MaxLength ? json : Writer.Write(json);

    public static byte[] Unpack(byte[] stored) =>
        stored is [Version, ..] ? Delta.Read(stored, Usual) ?? throw new InvalidDataException("An entry of a transcript is damaged.") : stored;
}
