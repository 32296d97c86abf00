using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Tenants;

namespace AgentNet.Tasks.People;

/// <summary>Questions that only a known person can approve, and not one who has approved the same call before.</summary>
internal static class FourEyes
{
    // Nodes of earlier releases check only this schema, so they cannot take a yes from the wrong person.
    private const string Schema = """{"type":"string","enum":["no"],"description":"Approve on a node of release 0.4 or later."}""";

    public static bool IsDemanded(TaskRequest question) => question.AnswerSchema == Schema;

    public static void Demand(TaskRequest question, IEnumerable<string> approvedBy)
    {
        question.AnswerSchema = Schema;
        question.Labels.Add(approvedBy.Select(LabelOf).Distinct());
    }

    public static bool Excludes(TaskRequest question, string? person) =>
        !string.IsNullOrEmpty(person) && IsDemanded(question) && question.Labels.Contains(LabelOf(person));

    /// <summary>Returns the answer with the id of its person, which the next question of the call excludes.</summary>
    /// <exception cref="AgentNetException">The caller may not approve.</exception>
    public static Answer Check(TaskInfo question, Tenant caller, Answer answer)
    {
        if (!IsDemanded(question.Request)) return answer;

        if (answer.Text == Question.Yes && question.EndedAt == 0)
        {
            if (!caller.IsRestricted)
                throw Refuse("A key does not show who approves. Answer as a signed-in user with the role, or inside CurrentPerson.Use.");
            if (Excludes(question.Request, caller.Person) || Excludes(question.Request, answer.By))
                throw Refuse("You have approved this call already, so a colleague must answer.");
        }

        return caller.IsRestricted ? answer with { By = caller.Person } : answer;
    }

    private static string LabelOf(string person) => $".approved-by={PersonId.MarkOf(person)}";

    private static AgentNetException Refuse(string reason) => new("four-eyes", $"This approval needs four eyes, and stays open. {reason}");
}
