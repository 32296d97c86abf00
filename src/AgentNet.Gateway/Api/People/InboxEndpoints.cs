using AgentNet.Gateway.Access;
using AgentNet.Gateway.Tenants;
using AgentNet.People;

namespace AgentNet.Gateway.People;

/// <summary>The questions that agents ask people, and their answers.</summary>
internal static class InboxEndpoints
{
    public static void MapInbox(this IEndpointRouteBuilder routes)
    {
        var api = routes.MapTopic("inbox", Permission.Use).ForTenants().ForPeople();
        api.MapGet("/inbox", (InboxClient inbox, CancellationToken stop) => inbox.GetAsync(stop))
            .WithSummary("Lists the questions that wait for a person, oldest first.");
        api.MapPost("/inbox/{id}", AnswerAsync)
            .WithSummary("Answers a question. Only the first answer counts.").Accepts<AnswerBody>("application/json").ProducesProblem(StatusCodes.Status409Conflict);
    }

    private static async Task<Answer> AnswerAsync(string id, HttpContext http, InboxClient inbox)
    {
        var body = await GatewayJson.ReadAsync<AnswerBody>(http);

        // A person whose name is known from a token cannot answer under another name.
        return await inbox.AnswerAsync(id, body.Answer, http.User.NameInAnswers() ?? body.By, http.RequestAborted);
    }
}

/// <param name="By">The name of the person, if the node does not know it from a token.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record AnswerBody(string Answer, string? By = null);
