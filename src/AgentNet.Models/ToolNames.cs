using AgentNet.Agents;
using AgentNet.Models.Notes;
using AgentNet.Models.Teams;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;

namespace AgentNet.Models;

/// <summary>Lists the names under which call rules see the tools of an agent. Those that providers and middleware add are not known before a run.</summary>
internal static class ToolNames
{
    public static async Task<List<string>> ListAsync(AIAgent agent, AIAgentOptions options, AgentCatalog catalog)
    {
        var members = TeamMembers.Of(agent).ByName.Values.ToList();
        var tools = members.SelectMany(member =>
            (member.GetService<ChatOptions>()?.Tools ?? []).Concat(member.GetService<FunctionInvokingChatClient>()?.AdditionalTools ?? []));

        // The capabilities of this program are known, and need not have the names of their agents.
        var others = members.OfType<NetworkAgent>().Select(keyed => keyed.Name).Except(catalog.Agents.Select(own => own.Name));
        using var notes = options.Memory == MemoryScope.Person ? await NoteFolder.OpenAsync(agent, []) : null;
        return [.. tools.OfType<AIFunction>().Concat(notes?.Tools ?? []).Select(function => function.Name), .. others];
    }
}
