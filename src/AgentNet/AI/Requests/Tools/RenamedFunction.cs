using AgentNet.Durable;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Requests.Tools;

/// <summary>A function that had other names in earlier versions of its program.</summary>
internal sealed class RenamedFunction(AIFunction function, string[] formerNames) : DelegatingAIFunction(function)
{
    private const string Note = "former name";

    private string[] Names => [.. formerNames, .. FormerNamesOf(InnerFunction)];

    public static string[] FormerNamesOf(AITool tool) => tool.GetService<RenamedFunction>()?.Names ?? [];

    /// <summary>Stores the former names of a function whose call begins. After a rollback, it has one of them again.</summary>
    public static void NoteFormerNames(AIFunction function, TaskHistory history)
    {
        foreach (var former in FormerNamesOf(function)) history.AddNote($"{Note} {former}", function.Name);
    }

    /// <summary>Returns the names that a tool has had in other versions, as far as it or the task knows them.</summary>
    public static IEnumerable<string> OtherNamesOf(AITool tool, TaskHistory history) =>
        history.MayHaveRunBefore ? FormerNamesOf(tool).Union(history.FindNotes($"{Note} {tool.Name}")) : FormerNamesOf(tool);

    /// <summary>Returns an alias for each other name that no tool has.</summary>
    public static List<AITool> CreateAliases(List<AITool> tools, TaskHistory history) =>
    [
        .. from tool in tools.OfType<AIFunction>()
           where tool is not Alias
           from name in OtherNamesOf(tool, history)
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
