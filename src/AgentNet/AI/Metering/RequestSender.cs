using AgentNet.Messages;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Metering;

/// <summary>
/// The last layer of a request, which hands it to the client of its model. The layers above store, count and retry all requests in the same way. What an
/// added agent gets beyond that, its sender contributes. The members stand in the order in which they are called.
/// </summary>
internal abstract class RequestSender : IDisposable
{
    /// <summary>False if the code of the task counts its requests itself, or has outlived the task.</summary>
    public virtual bool IsCounted => true;

    /// <summary>The most tokens that an answer without a limit needs; 0 for any length.</summary>
    public virtual int LongestAnswer => 0;

    /// <summary>Whether an answer is cut off if its server ignores the limit of the budget.</summary>
    public virtual bool CutsOffAnswers => false;

    /// <summary>The answer as the client has returned it, if that was in one piece and goes to the program's own code.</summary>
    public ChatResponse? Whole { get; protected set; }

    /// <summary>Returns the messages of the user that join the conversation before the answer, also in a replay.</summary>
    public virtual ValueTask<IReadOnlyList<ChatMessage>> SteerAsync() => new([]);

    /// <summary>Makes the request ready, and returns the meter for it as it will be sent.</summary>
    public abstract ValueTask<ModelMeter> PrepareAsync(CancellationToken cancellationToken);

    /// <summary>Returns what the agent says instead of an answer when the budget is used up.</summary>
    public virtual string Stop(Budget budget) =>
        throw new PermanentTaskException(Problem.BudgetExceeded, $"The budget of {budget.Describe()} is used up. Give the task a larger budget.");

    /// <summary>Makes one try.</summary>
    /// <param name="meter">Null unless the request <see cref="IsCounted"/>.</param>
    /// <param name="limit">The tokens that the answer may have, or null for any number.</param>
    public abstract IAsyncEnumerable<ChatResponseUpdate> SendAsync(ModelMeter? meter, int? limit, bool isNearlyUsed, CancellationToken cancellationToken);

    /// <summary>Gets each update that the model has sent.</summary>
    public virtual ValueTask ReceiveAsync(ChatResponseUpdate update) => default;

    /// <summary>Gets the failure of each try.</summary>
    public virtual void NoteFailure(Exception error)
    {
    }

    /// <summary>Returns the exception for a request whose last try has failed.</summary>
    public virtual Exception Explain(Exception error) => error;

    /// <summary>Returns an update of a new or a stored answer as the agent gets it.</summary>
    public virtual ChatResponseUpdate Show(ChatResponseUpdate update) => update;

    /// <summary>Throws if an answer cannot be used. It is not stored then.</summary>
    public virtual void Check(ChatResponse answer, ModelMeter meter)
    {
    }

    public virtual void Dispose()
    {
    }
}
