using System.Security.Cryptography;
using System.Text;
using AgentNet.Audit;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Storage;
using AgentNet.Storage.Audit;
using AgentNet.Tenants;
using LinqToDB;
using LinqToDB.Async;

namespace AgentNet.Tasks.Store;

/// <summary>
/// Keeps the decisions about approvals. An answer is an entry in the coordinator's journal, and its decision is stored in the
/// transaction that stores the ended question. So every route records one, and no crash loses or doubles it.
/// </summary>
internal sealed class DecisionStore(Database database)
{
    public const string Action = "inbox.decide";

    private const int BatchSize = 500;
    private const int MaxTextLength = 4000;
    private const int MaxArgumentsLength = 64 << 10;

    private static readonly byte[] Erased = [];

    private readonly PayloadStore _payloads = new(database);

    /// <summary>Returns the calls of those questions that have one, by their stored ids.</summary>
    public async Task<Dictionary<string, ApprovalCall>> FindCallsAsync(IEnumerable<string> questionIds)
    {
        Dictionary<string, ApprovalCall> calls = [];
        foreach (var ids in questionIds.Chunk(BatchSize))
        {
            var rows = await database.ReadRowsAsync(
                $"SELECT owner, content FROM payloads WHERE owner IN ({ids}) AND hash = {ApprovalCall.PayloadName}",
                row => (Owner: row.GetString(0), Content: (byte[])row[1]));
            foreach (var (owner, content) in rows) calls[owner] = ApprovalCall.Read(PayloadStore.Open(owner, content)!);
        }

        return calls;
    }

    /// <summary>Returns the row for the audit log, which brings that of the decision with it. Null for any other task.</summary>
    public async Task<AuditRow?> DescribeAsync(TaskInfo task)
    {
        if (task is not { Request.IsQuestion: true, State: TaskState.Completed or TaskState.TimedOut }) return null;

        var id = task.Request.Id;
        Question? question;
        Answer? answer;
        ApprovalCall? call;
        try
        {
            question = await ReadAsync<Question>(task.Request.Input);
            if (question?.Choices is not [Question.Yes, Question.No]) return null;

            answer = await ReadAsync<Answer>(task.Result);
            call = (await FindCallsAsync([id])).GetValueOrDefault(id);
        }
        catch (Exception lost) when (lost is JsonException or PermanentTaskException or AgentNetException { Code: "payload-sealed" })
        {
            // One damaged question must not keep all ended tasks out of the store.
            return null;
        }

        var decision = CreateRow(task, question, answer, call);
        var role = decision.Addressee.StartsWith(TaskRequest.ToRole, StringComparison.Ordinal) ? decision.Addressee[TaskRequest.ToRole.Length..] : "";
        var entry = new AuditEntry(Action, TenantId.RemoveFromId(decision.Tenant, id), decision.Outcome)
        {
            Client = task.Result?.Author?.Name ?? "", Tenant = decision.Tenant, Role = role,
        };
        var row = AuditRow.Of(entry, DateTimeOffset.FromUnixTimeMilliseconds(task.EndedAt));
        row.InsertDetails = decision.Insert;
        return row;
    }

    /// <summary>Returns a page of decisions, the newest first.</summary>
    /// <param name="tenant">Null for all tenants.</param>
    /// <param name="addressee">Null for all addressees.</param>
    /// <param name="requester">Null for all requesters.</param>
    public Task<List<DecisionRow>> FindAsync(
        string? tenant, string? addressee, string? requester, long before, int limit, CancellationToken cancellationToken) => database.ReadAsync(db =>
    {
        var rows = db.GetTable<DecisionRow>().Where(row => row.Number < before);
        if (tenant is not null) rows = rows.Where(row => row.Tenant == tenant);
        if (addressee is not null) rows = rows.Where(row => row.Addressee == addressee);
        if (requester is not null) rows = rows.Where(row => row.Requester == requester);
        return rows.OrderByDescending(row => row.Number).Take(limit).ToListAsync(cancellationToken);
    });

    public async Task<bool> HasAnyAsync(IEnumerable<string> taskIds)
    {
        foreach (var ids in taskIds.Chunk(BatchSize))
            if (await database.ReadRowsAsync($"SELECT 1 FROM decisions WHERE question IN ({ids}) LIMIT 1", _ => true) is [_]) return true;
        return false;
    }

    /// <summary>Erases the content of the decisions about these questions.</summary>
    public async Task ForgetAsync(IEnumerable<string> taskIds, CancellationToken cancellationToken)
    {
        foreach (var ids in taskIds.Chunk(BatchSize))
            await database.WriteAsync([$"UPDATE decisions SET has_content = 0, content = {Erased} WHERE question IN ({ids})"], cancellationToken);
    }

    /// <summary>Erases the content of what a person has requested, and their name where they have decided.</summary>
    public Task ForgetPersonAsync(string tenant, string person, CancellationToken cancellationToken)
    {
        var mark = PersonId.MarkOf(person);
        return database.WriteAsync(
            [
                $"UPDATE decisions SET has_content = 0, content = {Erased} WHERE tenant = {tenant} AND requester = {mark}",
                $"UPDATE decisions SET approver_name = {Erased} WHERE tenant = {tenant} AND approver = {mark}",
            ],
            cancellationToken);
    }

    public async Task ExpireAsync(DateTimeOffset contentBefore, DateTimeOffset rowsBefore, CancellationToken cancellationToken)
    {
        var (content, rows) = (Math.Max(contentBefore.ToUnixTimeMilliseconds(), rowsBefore.ToUnixTimeMilliseconds()), rowsBefore.ToUnixTimeMilliseconds());
        await RepeatAsync(
            $"""
            UPDATE decisions SET has_content = 0, content = {Erased}
            WHERE number IN (SELECT number FROM decisions WHERE has_content = 1 AND at < {content} LIMIT {BatchSize})
            """);
        await RepeatAsync($"DELETE FROM decisions WHERE number IN (SELECT number FROM decisions WHERE has_content = 0 AND at < {rows} LIMIT {BatchSize})");

        async Task RepeatAsync(Statement statement)
        {
            while (await database.WriteAsync([statement], cancellationToken) == BatchSize) continue;
        }
    }

    private DecisionRow CreateRow(TaskInfo task, Question question, Answer? answer, ApprovalCall? call)
    {
        var id = task.Request.Id;
        var arguments = call is null ? answer?.Arguments : ApprovalCall.ApplyEdits(call.Arguments, answer?.Arguments);
        var json = arguments?.GetRawText();
        var details = new DecisionRow.Details(
            question.Text.Length > MaxTextLength ? $"{question.Text[..MaxTextLength]}…" : question.Text,
            task.Owner == "" ? null : task.Owner,
            answer?.Reason,
            json?.Length <= MaxArgumentsLength ? arguments : null,
            [.. answer?.Arguments?.EnumerateObject().Select(edit => edit.Name) ?? []]);
        return new DecisionRow
        {
            Question = id,
            At = task.EndedAt,
            Tenant = TenantId.TenantOf(id),
            Addressee = task.Request.Addressee,
            Outcome = answer is null ? DecisionRow.Expired : answer.Text is Question.Yes or "true" ? DecisionRow.Approved : DecisionRow.Denied,
            Tool = call?.Tool.Replace('\0', ' ') ?? "",
            CallHash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(call is null ? question.Text : $"{call.Tool}\n{json}"))),
            Requester = PersonId.MarkOf(task.Owner),
            Approver = task.Result?.Author is { IsPerson: true } author ? author.Name : PersonId.MarkOf(answer?.By ?? ""),
            ApproverName = answer?.By is { } name ? Seal(name) : Erased,
            Content = Seal(details),
        };

        byte[] Seal<T>(T value) => JsonSerializer.SerializeToUtf8Bytes(value) is var plain && database.Seal?.TrySeal(id, plain) is { } content ? content : plain;
    }

    private async Task<T?> ReadAsync<T>(Payload? payload) => JsonSerializer.Deserialize<T>((await _payloads.ReadAsync(payload)).Span, JsonSerializerOptions.Web);
}
