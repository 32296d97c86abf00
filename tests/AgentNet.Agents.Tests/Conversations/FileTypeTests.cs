using System.Text;
using AgentNet.AI.Exchanges.Files;
using AgentNet.Messages;
using Microsoft.Extensions.AI;

namespace AgentNet.ReadyAgents.Tests.Conversations;

public sealed class FileTypeTests
{
    private const string Usual = "image/png image/jpeg image/gif image/webp application/pdf text/*";
    private const string Docx = "application/vnd.openxmlformats-officedocument.wordprocessingml.document";

    [Theory]
    [InlineData("lamp;1", "a.csv", "application/vnd.ms-excel", Usual, "text/csv")]
    [InlineData("lamp;1", "a.csv", "text/plain", "text/csv", "text/csv")]
    [InlineData("l\0a\0m\0p\0", "a.csv", "application/vnd.ms-excel", Usual, "text/csv")]
    [InlineData("# Größe", "a.md", FileType.Unknown, Usual, "text/markdown")]
    [InlineData("{}", "a.json", "application/json", Usual, "text/plain")]
    [InlineData("{}", "a.json", FileType.Unknown, "application/json", "application/json")]
    [InlineData("<svg onload='a()'/>", "a.svg", "image/svg+xml", Usual, "text/plain")]
    [InlineData("<script>a()</script>", "a.png", "image/png", Usual, "text/plain")]
    [InlineData("\xFF\xD8\xFF\xE0", "a.png", "image/png", Usual, "image/jpeg")]
    [InlineData("\xFF\xD8\xFF\xE0", "a.jpg", "image/jpg", Usual, "image/jpeg")]
    [InlineData("\r\n%PDF-1.7", "a", FileType.Unknown, Usual, "application/pdf")]
    [InlineData("RIFF\0\0\0\0WAVEfmt ", "a.wav", "audio/x-wav", "audio/x-wav", "audio/x-wav")]
    [InlineData("PK\u0003\u0004", "a.docx", Docx, "*/*", Docx)]
    [InlineData("PK\u0003\u0004", "a.csv", "text/csv", Usual, null)]
    [InlineData("\0\0\0\u0018ftypheic", "a.jpg", "image/jpeg", Usual, null)]
    [InlineData("\u0001\u0002\u0003\u0004", "a.txt", FileType.Unknown, Usual, null)]
    [InlineData("lamp;1", "a.png", "image/png", "image/*", null)]
    public void A_file_is_taken_or_refused_by_its_content(string content, string name, string named, string accepted, string? expected)
    {
        var capability = new Capability { FileTypes = { accepted.Split(' ') }, MaxFileSize = 100 };
        var sent = new ChatMessage(ChatRole.User, [new DataContent(Encoding.Latin1.GetBytes(content), named) { Name = name }]);

        var message = FileRules.Recognize(sent, capability);

        (Record.Exception(() => FileRules.Check([message], capability)) is null ? ((DataContent)message.Contents[0]).MediaType : null).ShouldBe(expected);
    }
}
