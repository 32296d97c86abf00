using AgentNet.Common.Compatibility;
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
    // JSON may write a character as six bytes.
    private const int MaxBodyBytes = 6 * ApprovalForm.MaxAnswerLength;

    public static void MapInbox(this IEndpointRouteBuilder routes)
    {
        var api = routes.MapTopic("inbox", Permission.Use).ForTenants().ForPeople();
        api.MapGet("/inbox", ListAsync)
            .WithQuery(
                ApiParameter.PageSizeOrAll,
                ApiParameter.Number("after", "The number of the last question of the previous page."),
                ApiParameter.Text("id", "Only the question with this id."))
            .WithSummary("Lists the questions that wait for a user, oldest first.");
        api.MapGet("/decisions", ListDecisionsAsync).Requires(Permission.Use)
            .WithQuery(
                ApiParameter.Number("pageSize", "The number of decisions to return, from 1 to 1000."),
                ApiParameter.Number("before", "The number of the last decision of the previous page."))
            .WithSummary("Lists the decisions about approvals, newest first.");
        api.MapPost("/inbox/{id}", AnswerAsync)
            .WithQuery(ApiParameter.Text("wait", "The number of seconds to wait for the task that has asked. If that is held, the response has isHeld."))
            .WithSummary("Answers a question. Only the first answer counts.").Accepts<AnswerBody>("application/json").ProducesProblem(StatusCodes.Status409Conflict);
    }

    private static async Task<IReadOnlyList<OpenQuestion>> ListAsync(HttpContext http, InboxClient inbox)
    {
        var query = Query.OfAny(http);
        IReadOnlyList<OpenQuestion> found = query.Text("id") is not "" and var id
            ? await inbox.FindAsync(id, http.RequestAborted) is { } question ? [question] : []
            : await inbox.ListAsync(query.Number("after", 0), query.PageSize(int.MaxValue), http.RequestAborted);
        return SeesArguments(http) ? found : [.. found.Select(open => open with { Call = null })];
    }

    private static async Task<IReadOnlyList<Decision>> ListDecisionsAsync(HttpContext http, InboxClient inbox)
    {
        var query = Query.Of(http);
        var found = await inbox.ListDecisionsAsync(query.Number("before", long.MaxValue), query.PageSize(), http.RequestAborted);
        return SeesArguments(http) ? found : [.. found.Select(decision => decision with { Arguments = null })];
    }

    /// <summary>The options of a chat or an inbox decide what people see of a call, and a client that only reads sees no steps.</summary>
    private static bool SeesArguments(HttpContext http) => http.User.May(Permission.Use);

    internal static async Task<Answer> AnswerAsync(string id, HttpContext http, InboxClient inbox, GatewayOptions options)
    {
        var wait = Query.OfAny(http).Wait(options);
        if (http.Request.ContentLength > MaxBodyBytes && http.RequestServices.GetRequiredService<AgentNetOptions>().Has(Change.AnswersHaveLimit))
            throw ApprovalForm.TooLarge();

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
