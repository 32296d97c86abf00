using AgentNet.People;
using Microsoft.Extensions.AI;

namespace AgentNet.ModelSteps;

/// <summary>Says who approves the calls of a function, and what they are asked.</summary>
internal sealed class AddressedFunction(AIFunction function, Addressee to, string? question) : DelegatingAIFunction(function)
{
    public Addressee To => to;

    public string? Question => question;
}
