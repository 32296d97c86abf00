using AgentNet.Gateway.Access;
using AgentNet.Gateway.Access.Tenants;
using AgentNet.Gateway.Api.People;
using AgentNet.Gateway.Http;
using AgentNet.People;
using AgentNet.Tasks.People;

namespace AgentNet.Gateway.People;

/// <summary>The questions that agents ask people, and their answers.</summary>
internal static class InboxEndpoints
{
    public static void MapInbox(this IEndpointRouteBuilder routes)
    {
        var api = routes.MapTopic("inbox", Permission.Use).ForTenants().ForPeople();
        api.MapGet("/inbox", ListAsync)
            .WithQuery(
                ApiParameter.PageSizeOrAll,
                ApiParameter.Number("after", "The number of the last question of the previous page."),
                ApiParameter.Text("id", "Only the question with this id."))
            .WithSummary("Lists the questions that wait for a person, oldest first.");
        api.MapPost("/inbox/{id}", AnswerAsync)
            .WithQuery(ApiParameter.Text("wait", "The number of seconds to wait for the task that has asked. If that is held, the response has isHeld."))
            .WithSummary("Answers a question. Only the first answer counts.").Accepts<AnswerBody>("application/json").ProducesProblem(StatusCodes.Status409Conflict);
    }

    private static async Task<IReadOnlyList<OpenQuestion>> ListAsync(HttpContext http, InboxClient inbox)
    {
        var query = Query.OfAny(http);
        if (query.Text("id") is not "" and var id) return await inbox.FindAsync(id, http.RequestAborted) is { } question ? [question] : [];
        return await inbox.ListAsync(query.Number("after", 0), query.PageSize(int.MaxValue), http.RequestAborted);
    }

    internal static async Task<Answer> AnswerAsync(string id, HttpContext http, InboxClient inbox, GatewayOptions options)
    {
        var wait = Query.OfAny(http).Wait(options);
        var body = await GatewayJson.ReadAsync<AnswerBody>(http);
        var text = body switch
        {
            { Answer: { } answer, Value: null } => answer,
            { Answer: null, Value: { } value } => AnswerForm.TextOf(value),
            _ => throw new AgentNetException("invalid-request", """Send either a text as { "answer": "yes" }, or JSON as { "value": { "amount": 80 } }."""),
        };
        text = ApprovalForm.TextOf(text, body.Arguments, body.Reason);

        // A person whose name is known from a token cannot answer under another name.
        var given = await inbox.AnswerAsync(id, text, http.User.NameInAnswers() ?? body.By, http.RequestAborted);
        return wait is { } time && await inbox.IsHeldAsync(id, time, http.RequestAborted) ? given with { IsHeld = true } : given;
    }
}

/// <param name="Answer">The answer as a text.</param>
/// <param name="By">The name of the person, if the node does not know it from a token.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record AnswerBody(string? Answer = null, string? By = null)
{
    /// <summary>Instead of a text: JSON that fits the schema of a typed question.</summary>
    public JsonElement? Value { get; init; }

    /// <summary>The edited arguments of an approved call. The question must have an "edit".</summary>
    public JsonElement? Arguments { get; init; }

    /// <summary>The reason for an approval or a denial, which the model gets.</summary>
    public string? Reason { get; init; }
}
