using Microsoft.Agents.AI.Workflows;

namespace AgentNet.Gateway.Tests.Wirings;

/// <summary>The wirings in which a program's own code runs the subject, and then the closer.</summary>
[Agent("code", MaxConcurrency = 100)]
internal sealed class Code(Func<Cast> cast)
{
    public Task<string> RunWithContextAsync(string text, TaskContext context) => RunAsync(text);

    public async Task<string> RunAsync(string text) => await CloseAsync(await AskSubjectAsync(text));

    [AgentNet.MessageHandler("run")]
    public Task<string> HandleAsync(string text) => RunAsync(text);

    public static async Task<string?> SendAsync(string text, TaskContext context)
    {
        try
        {
            return await context.RequestAsync<string>("code", "run", text, TimeSpan.FromMinutes(1));
        }
        catch (AgentNetException error)
        {
            // A retry would send a second message.
            throw new PermanentTaskException(error.Code, error.Message);
        }
    }

    public async Task<string?> RunWorkflowAsync(string text, TaskContext context)
    {
        var ask = new FunctionExecutor<string, string>("ask", async (input, _, _) => await AskSubjectAsync(input));
        var close = new FunctionExecutor<string, string>("close", async (input, _, _) => await CloseAsync(input));
        var workflow = new WorkflowBuilder(ask).AddEdge(ask, close).WithOutputFrom(close).Build();

        await using var run = await context.RunWorkflowAsync(workflow, text);
        return run.OutgoingEvents.OfType<WorkflowOutputEvent>().Last().As<string>();
    }

    private async Task<string> AskSubjectAsync(string text) => $"{text} {(await cast().Subject.RunAsync(text)).Text}";

    private async Task<string> CloseAsync(string text) => (await cast().Closer().RunAsync(text)).Text;
}
