using System.Text;
using AgentNet.AI.Exchanges;
using AgentNet.AI.Requests;
using Microsoft.Agents.AI;
using Microsoft.Agents.AI.Workflows;
using Microsoft.Extensions.AI;

namespace AgentNet.Models.Answers;

/// <summary>
/// Puts the messages of members that write at the same time one after the other. The oldest unfinished message passes as it is written, and the others
/// wait for its end. A stream does not mark that end, so it is found by comparison with the model's answer, or from what follows the message.
/// </summary>
internal sealed class MessageOrder(string taskId)
{
    private readonly Queue<Message> _messages = [];
    private readonly Dictionary<string, (string Text, int Calls)> _answers = [];
    private readonly HashSet<string?> _ended = [];

    private IEnumerable<Message> Open => _messages.Where(message => !message.HasEnded);

    public bool HasEnded(string? messageId) => _ended.Contains(messageId);

    /// <param name="member">Null for the hosted agent itself.</param>
    public void Add(AgentResponseUpdate update, string? member)
    {
        if (update.RawRepresentation is ExecutorCompletedEvent done)
            End(open => open.Executor == LettersOf(done.ExecutorId) && (!IsAnswer(open) || _answers.ContainsKey(open.Id!)));
        if (update.Contents.All(content => content is UsageContent or TextContent { Text: "", Annotations: null or [] })) return;

        // The outputs of a workflow arrive whole.
        var isOutput = update.RawRepresentation is WorkflowEvent;
        var message = isOutput ? null
            : Open.LastOrDefault(open => open.Member == member && (member is null || string.IsNullOrEmpty(update.MessageId) || open.Id == update.MessageId));
        if (message is null)
        {
            var results = update.Contents.OfType<FunctionResultContent>().Select(result => result.CallId);
            End(open => open.Member is null || (open.Member == member && (!IsAnswer(open) || open.Calls.Intersect(results).Any())));
            _messages.Enqueue(message = new Message(update.MessageId, member, LettersOf(update.AuthorName + update.AgentId)));
        }

        message.Unsent.Enqueue(update);
        if (member is not null)
        {
            message.Text.Append(update.Text);
            message.Calls.AddRange(update.Contents.OfType<FunctionCallContent>().Select(call => call.CallId));
        }

        if (isOutput || (member is not null && (update.Role == ChatRole.Tool || IsWhole(message)))) End(open => open == message);
    }

    /// <summary>Adds a stored answer of a model. The stream may deliver it later, changed, or not at all.</summary>
    public void AddAnswer(string messageId, ChatResponse answer)
    {
        var contents = answer.Messages.SelectMany(message => message.Contents).ToList();
        _answers[messageId] = (string.Concat(contents.OfType<TextContent>()), contents.OfType<FunctionCallContent>().Count());
        End(open => open.Member is not null && IsWhole(open));
    }

    /// <summary>Called at the end of a run. A last message of the agent itself stays open, since it is stored with the end of the exchange.</summary>
    public void EndRun() => End(open => open.Member is not null);

    /// <summary>Removes the updates whose turn it is. Null stands for the end of a message.</summary>
    public IEnumerable<(AgentResponseUpdate? Update, string? Member)> Take()
    {
        while (_messages.TryPeek(out var first))
        {
            while (first.Unsent.TryDequeue(out var update)) yield return (update, first.Member);
            if (!first.HasEnded) yield break;

            yield return (null, _messages.Dequeue().Member);
        }
    }

    // A workflow names the executor of an agent after the agent's name and id.
    private static string LettersOf(string name) => string.Concat(name.Where(char.IsAsciiLetterOrDigit));

    private bool IsAnswer(Message message) => AnswerId.IsOf(taskId, message.Id);

    /// <summary>Calls come last, so they alone tell if the answer is unknown or a middleware has changed its text.</summary>
    private bool IsWhole(Message message)
    {
        if (!IsAnswer(message)) return message.Calls.Count > 0;
        if (!_answers.TryGetValue(message.Id!, out var answer) || message.Calls.Count < answer.Calls) return false;

        return message.Text.Equals(answer.Text.AsSpan()) || (answer.Calls > 0 && !answer.Text.StartsWith(message.Text.ToString(), StringComparison.Ordinal));
    }

    private void End(Func<Message, bool> hasEnded)
    {
        foreach (var message in Open.Where(hasEnded))
        {
            message.HasEnded = true;
            _ended.Add(message.Id);
        }
    }

    /// <summary>A message of a member, or all that the agent itself writes in a row.</summary>
    private sealed class Message(string? id, string? member, string executor)
    {
        public string? Id => id;

        public string? Member => member;

        public string Executor => executor;

        public Queue<AgentResponseUpdate> Unsent { get; } = [];

        public StringBuilder Text { get; } = new();

        public List<string> Calls { get; } = [];

        public bool HasEnded { get; set; }
    }
}
