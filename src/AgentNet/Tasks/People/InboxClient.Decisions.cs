using AgentNet.Messages;
using AgentNet.Tasks.Store;
using AgentNet.Tenants;

namespace AgentNet.People;

/// <summary>The decisions about past approvals.</summary>
public sealed partial class InboxClient
{
    /// <summary>
    /// Returns a page of past decisions, the newest first. A user gets those that were addressed to them or to their roles.
    /// A decision is listed about a second after its answer.
    /// </summary>
    /// <param name="before">The <see cref="Decision.Number"/> of the last decision of the previous page.</param>
    public async Task<IReadOnlyList<Decision>> ListDecisionsAsync(long? before = null, int limit = 100, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(limit);
        var caller = Tenant.Current;
        caller.Key?.RequireAllCapabilities("list decisions");
        if (!caller.IsRestricted)
            return (await FindAsync(caller.Name == "" ? null : caller.Name, addressee: null, requester: null, before)).ConvertAll(Describe);

        var rows = await FindAsync(caller.Name, TaskRequest.ToPerson, caller.Mark, before);
        foreach (var role in caller.Roles.Distinct()) rows.AddRange(await FindOfRoleAsync(role));
        return [.. rows.OrderByDescending(row => row.Number).Take(limit).Select(Describe)];

        // Like the questions, the decisions about a person's own requests are hidden from them.
        async Task<List<DecisionRow>> FindOfRoleAsync(string role)
        {
            List<DecisionRow> found = [];
            for (var next = before; ;)
            {
                var page = await FindAsync(caller.Name, TaskRequest.ToRole + role, requester: null, next);
                found.AddRange(page.Where(row => row.Requester != caller.Mark));
                if (page.Count < limit || found.Count >= limit) return found;
                next = page[^1].Number;
            }
        }

        Task<List<DecisionRow>> FindAsync(string? tenant, string? addressee, string? requester, long? below) =>
            tasks.Decisions.FindAsync(tenant, addressee, requester, below ?? long.MaxValue, limit, cancellationToken);

        Decision Describe(DecisionRow row)
        {
            var (content, outcome) = (row.ReadContent(), Enum.Parse<DecisionOutcome>(row.Outcome, ignoreCase: true));
            return new Decision(row.Number, caller.LeaveId(row.Question), DateTimeOffset.FromUnixTimeMilliseconds(row.At), outcome, row.CallHash)
            {
                Addressee = Addressee.Read(row.Addressee),
                By = row.ReadApproverName(),
                Tool = row.Tool == "" ? null : row.Tool,
                Text = content?.Text,
                Person = content?.Person,
                Reason = content?.Reason,
                Arguments = content?.Arguments,
                Edited = content?.Edited is [_, ..] edited ? edited : null,
            };
        }
    }
}
