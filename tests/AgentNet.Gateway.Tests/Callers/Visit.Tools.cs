using System.Globalization;
using System.Security.Claims;
using AgentNet.People;
using Microsoft.Agents.AI;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Gateway.Tests.Callers;

// The tools of the application, which know nothing of the node.
internal sealed partial class Visit
{
    /// <summary>The code of the tool "custom".</summary>
    public Func<CancellationToken, Task<object?>> Custom { get; set; } = _ => Task.FromResult<object?>(null);

    /// <summary>Adds the approval to the tool "refund".</summary>
    public Func<AIFunction, AIFunction> Guard { get; set; } = tool => tool.ApprovedBy(Addressee.Role("staff"));

    /// <summary>What an update of the application does to its tools.</summary>
    public Func<AITool, AITool?> Update { get; set; } = tool => tool;

    private static AgentSessionStateBag State => AIAgent.CurrentRunContext!.Session!.StateBag;

    /// <summary>The last one is never given to an agent.</summary>
    public AITool[] CreateTools(IServiceProvider scope)
    {
        var accessor = scope.GetRequiredService<IHttpContextAccessor>();
        var cancel = Tool("cancel");
        AITool[] tools =
        [
            Tool("look"),
            Tool("pay"),
            Tool("desk", () => scope.GetRequiredService<CallerNode.Desk>().Number),
            Tool("role", () => $"{accessor.HttpContext!.User.IsInRole("staff")} at {accessor.HttpContext.Request.Host.Host}"),
            Tool("email", () => accessor.HttpContext!.User.FindFirstValue("email")),
            Tool("header", () => $"{accessor.HttpContext!.Request.Headers["X-User"]}"),
            Tool("read", () => State.GetValue<string>("color")),
            Tool("write", () => Put("size", "large")),
            Tool("add", () => Put("basket", (List<string>)[.. State.GetValue<List<string>>("basket")!, "pear"])),
            Tool("options", () => AIAgent.CurrentRunContext!.RunOptions?.AdditionalProperties?["order"] is int order ? order + 1 : 0),
            Tool("throw", () => throw new IOException("The disk is full.")),
            Tool("leave", () => FunctionInvokingChatClient.CurrentContext!.Terminate = true),
            AIFunctionFactory.Create(() => accessor.HttpContext!.GetTokenAsync("access_token"), "token"),
            AIFunctionFactory.Create((CancellationToken stop) => Custom(stop), "custom"),

            // An added agent sends a plain approval to the operators.
            _wiring == "keyed" ? cancel.ApprovedBy(Addressee.Person) : new ApprovalRequiredAIFunction(cancel),
            Guard(Tool("refund")),
            Tool("extra"),
        ];
        return [.. tools.Select(Update).OfType<AITool>()];

        AIFunction Tool(string name, Func<object?>? work = null) => AIFunctionFactory.Create(
            async (int order) =>
            {
                await NoteAsync($"tool {name} {order} for {accessor.HttpContext?.User.FindFirstValue("shop")} in {CultureInfo.CurrentCulture}");
                return work is null ? $"{name} done" : work();
            },
            name);
    }

    private static string Put<T>(string key, T value)
        where T : class
    {
        State.SetValue(key, value);
        return key;
    }
}
