using AgentNet.People;
using Microsoft.Extensions.AI;

namespace AgentNet;

/// <summary>Says who approves the calls of a function.</summary>
public static class FunctionApproval
{
    /// <summary>
    /// Lets each call wait for the approval of the task's person, or of the staff with a role. A plain <see cref="ApprovalRequiredAIFunction"/> can only be
    /// approved by clients with keys.
    /// </summary>
    public static AIFunction ApprovedBy(this AIFunction function, Addressee addressee)
    {
        ArgumentNullException.ThrowIfNull(addressee);
        return new ApprovalRequiredAIFunction(new Addressed(function, addressee));
    }

    internal static Addressee? FindAddressee(AIFunction function) => function.GetService<Addressed>()?.To;

    private sealed class Addressed(AIFunction function, Addressee to) : DelegatingAIFunction(function)
    {
        public Addressee To => to;
    }
}
