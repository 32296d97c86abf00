using AgentNet.Audit;
using AgentNet.Exchanges;
using AgentNet.Gateway.Api.Audit;
using AgentNet.Gateway.Http;
using AgentNet.Gateway.People;
using AgentNet.People;

namespace AgentNet.Gateway.Protocols.Chats.Approvals;

/// <summary>The routes of one inbox. <see cref="InboxClient"/> decides which questions the person may answer, and each route asks it first.</summary>
internal sealed class ApproverEndpoints(AgentInboxOptions options)
{
    private const int DecisionsPerPage = 25;

    public void Map(RouteGroupBuilder group)
    {
        Map("GET", "/questions", ListAsync);
        Map("GET", "/questions/{question}", GetAsync);
        Map("POST", "/questions/{question}", AnswerAsync);
        Map("GET", "/questions/{question}/files/{file}", GetFileAsync);
        Map("GET", "/decisions", ListDecisionsAsync);

        void Map(string method, string path, Func<HttpContext, InboxClient, Task<IResult>> handle) => group
            .MapMethods(path, [method], (HttpContext http, InboxClient inbox) => handle(http, inbox))
            .WithMetadata(new ProblemFormat(Refuse))
            .AuditOnlyRefusals()
            .ExcludeFromDescription();
    }

    private static IResult Refuse(HttpContext http, Problem problem, int status) =>
        ProblemFilter.ToDetails(ChatRoutes.ForPeople(http, problem, status, "inbox"));

    private static string IdOf(HttpContext http) => $"{http.Request.RouteValues["question"]}";

    private static async Task<OpenQuestion> FindAsync(HttpContext http, InboxClient inbox) => await inbox.FindAsync(IdOf(http), http.RequestAborted)
        ?? throw new AgentNetException("unknown-task", "There is no such question for you. It may have been answered or withdrawn, or it has expired.");

    private static async Task<IResult> AnswerAsync(HttpContext http, InboxClient inbox)
    {
        var answer = await InboxEndpoints.AnswerAsync(IdOf(http), http, inbox, http.RequestServices.GetRequiredService<GatewayOptions>());

        // An approver is no client of the node. Their hash stands for them, since a name could not be forgotten.
        var approver = Tenant.Current;
        http.RequestServices.GetRequiredService<AuditLog>()
            .Record(new AuditEntry("inbox.answer", IdOf(http)) { Client = approver.Mark, Tenant = approver.Name });
        return GatewayJson.Answer(answer);
    }

    /// <summary>Returns a page of questions. With ?wait, that is when it differs from ?version.</summary>
    private async Task<IResult> ListAsync(HttpContext http, InboxClient inbox)
    {
        var query = new Query(http, "pageToken", "version", "wait");
        var (after, known) = (query.Number("pageToken", 0), query.Text("version"));
        var wait = query.Wait(http.RequestServices.GetRequiredService<GatewayOptions>());
        if (wait is not null && known == "") throw Query.Invalid("wait needs the version of the page.");

        var page = await InboxPage.ReadAsync(http.RequestServices, after, http.RequestAborted);
        await Waiting.ForAsync(http, wait, async stop =>
        {
            while (page.Version == known) page = await page.ReadAfterChangeAsync(http.RequestServices, stop);
        });

        // One after the other, since the application's function may use a DbContext.
        Dictionary<string, string?> names = [];
        foreach (var person in page.Questions.Select(question => question.Person).OfType<string>().Distinct())
            names[person] = await FindNameAsync(http, person);

        var questions = page.Questions.Select(question => InboxItem.Of(question, names.GetValueOrDefault(question.Person ?? "")));
        return GatewayJson.Answer(new { questions, page.Version, nextPageToken = page.HasMore ? $"{page.Questions[^1].Number}" : null });
    }

    private async Task<IResult> ListDecisionsAsync(HttpContext http, InboxClient inbox)
    {
        var before = new Query(http, "pageToken").Number("pageToken", long.MaxValue);
        var found = await inbox.ListDecisionsAsync(before, DecisionsPerPage + 1, http.RequestAborted);

        // A decision does not know its chat.
        var showsArguments = options.ShowArguments ?? MappedRoutes.Of(http).AgentsWithHiddenCalls.Count == 0;
        List<Decision> decisions = [];
        foreach (var decision in found.Take(DecisionsPerPage))
        {
            decisions.Add(decision with
            {
                By = await FindNameAsync(http, decision.By) ?? decision.By,
                Arguments = showsArguments && decision.Addressee != Addressee.Person ? decision.Arguments : null,
            });
        }

        return GatewayJson.Answer(new { decisions, nextPageToken = found.Count > DecisionsPerPage ? $"{decisions[^1].Number}" : null });
    }

    private async Task<IResult> GetAsync(HttpContext http, InboxClient inbox)
    {
        var question = await FindAsync(http, inbox);
        var background = await QuestionBackground.ReadAsync(http, question, options);
        var name = await FindNameAsync(http, question.Person);
        return GatewayJson.Answer(new { question = InboxItem.Of(question, name), background.Call, background.Exchanges });
    }

    private async Task<IResult> GetFileAsync(HttpContext http, InboxClient inbox)
    {
        var background = await QuestionBackground.ReadAsync(http, await FindAsync(http, inbox), options);
        var file = $"{http.Request.RouteValues["file"]}";
        if (!background.Shows(file)) throw new AgentNetException("unknown-file", "The messages that belong to this question have no such file.");

        using var scope = Tenant.Current.WithoutPerson();
        var transcripts = http.RequestServices.GetRequiredService<TranscriptClient>();
        return FileAnswer.Of(http, await transcripts.GetFileAsync(background.Conversation, file, http.RequestAborted));
    }

    private async Task<string?> FindNameAsync(HttpContext http, string? person) =>
        person is not null && options.FindName is { } find ? await find(person, http) : null;
}
