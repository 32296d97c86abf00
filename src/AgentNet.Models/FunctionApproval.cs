using AgentNet.AI.Requests.Tools;
using AgentNet.People;
using Microsoft.Extensions.AI;

namespace AgentNet;

/// <summary>Says who approves the calls of a function.</summary>
public static class FunctionApproval
{
    /// <summary>
    /// Lets each call wait for the approval of the task's user, or of the staff with a role. A plain <see cref="ApprovalRequiredAIFunction"/> can only be
    /// approved by clients with keys.
    /// </summary>
    /// <param name="question">A text with parameters in braces, such as "Refund order {order}?". The default names the function and its arguments.</param>
    /// <exception cref="ArgumentException">The question names a parameter that the function does not have.</exception>
    /// <example><code>
    /// var refund = AIFunctionFactory.Create((int order) => $"Order {order} is refunded.", "refund");
    /// var billing = chatClient.AsAIAgent(name: "billing", tools: [refund.ApprovedBy(Addressee.Role("staff"))]);
    /// </code></example>
    public static AIFunction ApprovedBy(this AIFunction function, Addressee addressee, string? question = null) =>
        function.ApprovedBy(addressee, question, editable: []);

    /// <summary>Lets each call wait for the approval of a user, who may change some of its arguments. The function then runs with their values.</summary>
    /// <param name="question">A text with parameters in braces, such as "Refund order {order}?". The default names the function and its arguments.</param>
    /// <param name="editable">The parameters that the user may set to any value that fits the function's schema.</param>
    /// <exception cref="ArgumentException">The question or the list names a parameter that the function does not have.</exception>
    public static AIFunction ApprovedBy(this AIFunction function, Addressee addressee, string? question = null, params string[] editable)
    {
        ArgumentNullException.ThrowIfNull(addressee);
        ArgumentNullException.ThrowIfNull(editable);
        if (question is not null) ArgumentException.ThrowIfNullOrWhiteSpace(question);

        var parameters = ApprovalQuestion.ParametersOf(function).ToList();
        if (question is not null && ApprovalQuestion.FindUnknown(question, parameters) is { } unknown)
            throw new ArgumentException($"{function.Name} has no parameter '{unknown}'. It has: {string.Join(", ", parameters)}.", nameof(question));
        if (editable.Except(parameters).FirstOrDefault() is { } missing)
            throw new ArgumentException($"{function.Name} has no parameter '{missing}'. It has: {string.Join(", ", parameters)}.", nameof(editable));

        return new ApprovalRequiredAIFunction(new AddressedFunction(function, addressee, question, [.. editable]));
    }
}
