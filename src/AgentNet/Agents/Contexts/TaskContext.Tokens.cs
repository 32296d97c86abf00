using AgentNet.Durable;
using AgentNet.People;
using AgentNet.Tasks.People;

namespace AgentNet;

/// <summary>The accounts of the task's user at other services.</summary>
public sealed partial class TaskContext
{
    /// <summary>
    /// Returns the OAuth access token of the task's user, and asks for their consent if there is none. The token is no part of the history, so use it
    /// inside a step, and never return it. See docs/secure/oauth.md.
    /// </summary>
    /// <param name="connection">A name in the section Connections, or one that an <see cref="IAccessTokenSource"/> knows.</param>
    /// <param name="rejected">A token that the service has answered with 401. The node refreshes it, or asks the user again.</param>
    /// <exception cref="PermanentTaskException">The task has no user, they have declined, or they have no way to consent.</exception>
    /// <exception cref="TaskSleepsException">The task sleeps until the user has answered.</exception>
    public async Task<string> GetTokenAsync(string connection, string? rejected = null)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(connection);
        var request = AccessTokenFinder.RequestOf(Request, connection) with { Rejected = rejected };
        var tokens = Services.GetRequiredService<AccessTokenFinder>();
        while (true)
        {
            using (TaskHistory.KeepAwake(endsByItself: true))
                if (await tokens.FindAsync(request, CancellationToken) is { } token) return token;

            // A replay finds the token, and does not get here.
            var question = tokens.CreateQuestion(request);
            var answer = await TaskHistory.OutsideOfOrderAsync(() => AskAsync<Answer, Answer>(
                Addressee.Person, new Question(question.Text), $"consent {connection}", task => task.Input = question.ToPayload(), given => given));
            if (answer.Text != AccessTokenFinder.Done) throw AccessTokenFinder.Declined(connection);
        }
    }
}
