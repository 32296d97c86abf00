using AgentNet.Common.Tenants;
using AgentNet.Messages;
using Microsoft.Extensions.AI;

namespace AgentNet;

/// <summary>Declares functions whose results may contain a prompt injection.</summary>
public static class FunctionTrust
{
    /// <summary>
    /// Declares that a function reads what outsiders can write, such as mail or web pages. A task that calls it is marked with the function's name, and so
    /// are its thread and all work that follows. See docs/secure/prompt-injection.md.
    /// </summary>
    public static AIFunction Untrusted(this AIFunction function) => new UntrustedFunction(function);

    internal static bool IsUntrusted(AITool tool) => tool.GetService<UntrustedFunction>() is not null;

    private sealed class UntrustedFunction(AIFunction function) : DelegatingAIFunction(function)
    {
        protected override async ValueTask<object?> InvokeCoreAsync(AIFunctionArguments arguments, CancellationToken cancellationToken)
        {
            await UntrustedMark.AddToCurrentAsync(UntrustedSources.Of([Name]), cancellationToken);
            return await base.InvokeCoreAsync(arguments, cancellationToken);
        }
    }
}
