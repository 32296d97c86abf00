using Microsoft.Extensions.AI;

namespace AgentNet.AI.Requests.Tools;

/// <summary>A function that had other names in earlier versions of its program.</summary>
internal sealed class RenamedFunction(AIFunction function, string[] formerNames) : DelegatingAIFunction(function)
{
    private string[] Names => [.. formerNames, .. FormerNamesOf(InnerFunction)];

    public static string[] FormerNamesOf(AITool tool) => tool.GetService<RenamedFunction>()?.Names ?? [];

    /// <summary>Returns an alias for each former name that no tool has.</summary>
    public static List<AITool> CreateAliases(List<AITool> tools) =>
    [
        .. from tool in tools.OfType<AIFunction>()
           where tool is not Alias
           from name in FormerNamesOf(tool)
           where !tools.Exists(other => other.Name == name)
           select new Alias(tool, name),
    ];

    /// <summary>Lets a loop find the function of a stored call. No model sees it, and rules judge the function by its present name.</summary>
    public sealed class Alias(AIFunction function, string name) : DelegatingAIFunction(function)
    {
        public override string Name => name;

        public AIFunction Function => InnerFunction;
    }
}
