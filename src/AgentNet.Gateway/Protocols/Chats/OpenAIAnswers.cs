using System.Text.RegularExpressions;
using AgentNet.People;
using AgentNet.Tasks.People;

namespace AgentNet.Gateway.Protocols.Chats;

/// <summary>Questions and their answers as the text of a chat, since OpenAI's protocol has no fields for them.</summary>
internal static partial class OpenAIAnswers
{
    [GeneratedRegex(@"^.*<(?:user_)?query>(.*)</(?:user_)?query>\s*$|^.*</\w+>\s*\n(.+)$", RegexOptions.Singleline | RegexOptions.NonBacktracking)]
    private static partial Regex Template { get; }

    /// <summary>Returns the paragraphs that ask a question.</summary>
    public static string[] Ask(QuestionView question) => question switch
    {
        { Edit: { } edit } => [question.Text, $"[Answer with yes or no. {edit.Instruction}]"],
        { Choices: [_, ..] choices } => [question.Text, $"[Answer with {string.Join(" or ", choices)}.]"],
        { Schema: not null } => [question.Text, $"[{AnswerForm.Of(question.Schema)!.Instruction}]"],
        _ => [question.Text],
    };

    /// <summary>Whether Open WebUI has put the results of a search before the person's words.</summary>
    public static bool HasDocuments(string message) => message.Contains("</context>", StringComparison.Ordinal);

    /// <summary>Returns the answer in a message, or null if the message is a remark for the agent.</summary>
    public static string? Read(QuestionView question, string message)
    {
        // A client that searches documents puts them in tags before the person's words.
        var words = Template.Match(message) is { Success: true } match ? $"{match.Groups[1]}{match.Groups[2]}".Trim() : message.Trim();
        if (question.Choices is not [_, ..] choices)
        {
            var answer = HasDocuments(message) ? words : message;
            return AnswerForm.Of(question.Schema)?.MayBeRemark(answer) == true ? null : answer;
        }

        return choices.FirstOrDefault(choice => Is(choice, words) || Is(choice, words.TrimEnd('.', '!')))
            ?? (question.IsApproval && ApprovalForm.Accepts(words) ? words : null);

        static bool Is(string choice, string text) => choice.Equals(text, StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>Whether the client has shown a question last. A repeated or regenerated "yes" must not approve the next call.</summary>
    public static bool HasSeen(ChatRequest request, JsonElement body, QuestionView question) =>
        request.Header("X-Stainless-Retry-Count") is null or "0" && IsShown(question, body) != false;

    /// <summary>Whether a message follows a question in the client's history, and answers it.</summary>
    public static bool IsAnswerTo(QuestionView question, JsonElement body, string message) =>
        IsShown(question, body) == true && Read(question, message) is not null;

    /// <summary>Returns null if the client has sent no answer before its message.</summary>
    private static bool? IsShown(QuestionView question, JsonElement body) => body.Items("messages") is [.., var asked, _] && asked.Text("role") == "assistant"
        ? asked.AllText().Contains(question.Text.Trim(), StringComparison.Ordinal)
        : null;
}
