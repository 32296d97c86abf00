using AgentNet.AI.Exchanges;
using AgentNet.People;

namespace AgentNet.Gateway.Protocols.Chats.Approvals;

/// <summary>A page of the questions that the current person may answer, oldest first.</summary>
/// <param name="After">The number of the last question before the page.</param>
/// <param name="Turn">A turn of the coordinator from before the page was read.</param>
internal sealed record InboxPage(IReadOnlyList<OpenQuestion> Questions, bool HasMore, long After, long Turn)
{
    // A page waits for two ids of each question, and the feed serves up to 100 ids without sending all events.
    private const int Size = 25;

    public string Version => ChatThread.Hash($"{HasMore} {string.Join(' ', Questions.Select(question => question.Number))}");

    public static async Task<InboxPage> ReadAsync(IServiceProvider services, long after, CancellationToken cancellationToken) =>
        await ReadAsync(services, after, await services.GetRequiredService<ExchangeServices>().GetLastTurnAsync(cancellationToken), cancellationToken);

    /// <summary>Waits for an event that may change the page, and reads it again. Other tasks, and the questions for other roles, cause no read.</summary>
    public async Task<InboxPage> ReadAfterChangeAsync(IServiceProvider services, CancellationToken cancellationToken)
    {
        var person = Tenant.Current;
        var ids = Questions.SelectMany(question => (string[])[person.Enter(question.Id), TenantId.Add(person.Name, question.Id)]).ToHashSet();
        var turn = await services.GetRequiredService<TaskClient>().WaitForQuestionsAsync(person.Name, MayAppear, ids, Turn, cancellationToken);

        // The page has all that has happened by now, so a burst of questions does not cause a read for each.
        var latest = await services.GetRequiredService<ExchangeServices>().GetLastTurnAsync(cancellationToken);
        return await ReadAsync(services, After, Math.Max(turn, latest), cancellationToken);

        bool MayAppear(TaskRequest question) => !HasMore && (question.Addressee == TaskRequest.ToPerson
            ? question.Person == person.Person
            : person.Roles.Any(role => question.Addressee == TaskRequest.ToRole + role));
    }

    private static async Task<InboxPage> ReadAsync(IServiceProvider services, long after, long turn, CancellationToken cancellationToken)
    {
        var found = await services.GetRequiredService<InboxClient>().ListAsync(after, Size + 1, cancellationToken);
        return new InboxPage([.. found.Take(Size)], found.Count > Size, after, turn);
    }
}
