using AgentNet.AI.Exchanges;
using AgentNet.Exchanges;
using AgentNet.Gateway.Http;
using AgentNet.People;

namespace AgentNet.Gateway.Protocols.Chats.Approvals;

/// <summary>
/// What an approver sees of another person's thread: the call that waits, and the words that have led to it. That leaves out later messages, replaced
/// answers, reasoning, other calls and all results.
/// </summary>
internal sealed record QuestionBackground(string Conversation, QuestionBackground.WaitingCall? Call, IReadOnlyList<QuestionBackground.Words> Exchanges)
{
    private static readonly QuestionBackground None = new("", Call: null, Exchanges: []);
    private static readonly AgentChatOptions ViewOptions = new();

    /// <param name="question">An open question that the current person may answer. This does not check that again.</param>
    public static async Task<QuestionBackground> ReadAsync(HttpContext http, OpenQuestion question, AgentInboxOptions options)
    {
        // A person's own thread is in their chat, whose options decide what they see of it.
        if (question.Addressee == Addressee.Person || question.TaskId is null) return None;

        var (services, stop, person) = (http.RequestServices, http.RequestAborted, question.Person ?? "");
        using var scope = Tenant.Current.WithoutPerson();
        var task = await services.GetRequiredService<TaskClient>().FindThreadTaskAsync(question.TaskId, person, stop);
        string[] agents = [AgentId.PoolOf(task?.Request.Agent ?? question.AgentId ?? ""), task?.Request.Capability ?? ""];
        var showsCall = options.ShowArguments ?? !MappedRoutes.Of(http).AgentsWithHiddenCalls.Overlaps(agents);
        var call = showsCall && question.Call is { } recorded ? new WaitingCall(recorded.Tool, recorded.Arguments) { Approvers = recorded.Approvers } : null;
        if (task is null) return None with { Call = call };

        var conversation = task.Request.Agent;
        var stored = TranscriptClient.OwnerOf(conversation);
        if (TenantId.TenantOf(stored) != Tenant.Current.Name) return None;

        // The earlier exchanges of a conversation that is not the requester's own may be about other people.
        var count = person != "" && PersonId.FindInAgent(stored) == PersonId.MarkOf(person) ? Math.Max(1, options.MaxExchanges) : 1;
        var found = await services.GetRequiredService<TranscriptClient>().GetAsync(conversation, task.Number + 1, count, stop);
        if (found is not [.., var asking] || asking.Position != task.Number) return None with { Call = call };

        // A question that a function asks itself has no record, and neither has one of an earlier release.
        if (showsCall && call is null)
        {
            var open = await services.GetRequiredService<ExchangeQuestions>().FindAsync(asking.TaskId, asking.Calls, stop);
            var callId = open.FirstOrDefault(one => one.Question.Number == question.Number).CallId;
            if (callId is not null && Show(asking).FindCall(callId) is { } waiting) call = new WaitingCall(waiting.Name, waiting.Arguments);
        }

        var shown = found.Where(exchange => exchange.ReplacedBy is null).TakeLast(options.MaxExchanges).Select(Show);
        return new QuestionBackground(conversation, call, [.. shown.Select(Words.Of)]);

        ExchangeView Show(Exchange exchange) => new ExchangeView(exchange.TaskId, $"questions/{Uri.EscapeDataString(question.Id)}", ViewOptions).Load(exchange);
    }

    public bool Shows(string fileId) => Exchanges.SelectMany(exchange => exchange.Message?.Files ?? [])
        .Any(file => file.Url.EndsWith($"/files/{Uri.EscapeDataString(fileId)}", StringComparison.Ordinal));

    internal sealed record WaitingCall(string Name, JsonElement Arguments)
    {
        /// <inheritdoc cref="ApprovalCall.Approvers"/>
        public IReadOnlyList<string>? Approvers { get; init; }
    }

    /// <param name="Message">Null if the agent has written first.</param>
    internal sealed record Words(MessageView? Message, IReadOnlyList<string> Answers)
    {
        public static Words Of(ExchangeView view) => new(view.Message, [.. view.Steps.Select(step => step.Text.Trim()).Where(text => text != "")]);
    }
}
