using System.ClientModel;
using System.Collections.Concurrent;
using System.Runtime;
using System.Security.Cryptography;
using System.Text.Json;
using AgentNet;
using Microsoft.Agents.AI;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.Logging;
using OpenAI;

namespace Benchmarks;

/// <summary>The process that serves the chat: a node, or Agent Framework alone, which stores nothing. It prints its address, and answers each line of input.</summary>
internal static class ChatHost
{
    public const string Plain = "plain";

    /// <param name="store">A data folder, or <see cref="Plain"/>.</param>
    public static async Task RunAsync(string model, string store, string? postgres)
    {
        var lookUp = AIFunctionFactory.Create((int order) => $"{order} {RandomNumberGenerator.GetHexString(500)}", "look_up");
        var client = new OpenAIClient(new ApiKeyCredential("none"), new() { Endpoint = new(model) }).GetChatClient("stand-in").AsIChatClient();
        var agent = client.AsAIAgent(name: "talker", instructions: "You help our customers.", tools: [lookUp]);
        await using var app = store == Plain
            ? await StartPlainAsync(agent)
            : await BenchmarkNode.StartAsync(
                store, postgres, net => net.AddAgent(agent), ("AgentNet:Service", TokenStreams.ChatService));

        Console.WriteLine(app.Urls.First());
        while (await Task.Run(Console.ReadLine) is not null)
        {
            var compiling = JitInfo.GetCompilationTime();
            Console.WriteLine(JsonSerializer.Serialize(new Used(Environment.CpuUsage.TotalTime - compiling, compiling, GC.GetTotalAllocatedBytes())));
        }
    }

    private static async Task<WebApplication> StartPlainAsync(AIAgent agent)
    {
        var builder = WebApplication.CreateBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        var app = builder.Build();
        ConcurrentDictionary<string, AgentSession> sessions = [];
        app.MapPost("/chat/ag-ui", async (Run run, HttpResponse response) =>
        {
            var session = sessions.GetValueOrDefault(run.ThreadId) ?? (sessions[run.ThreadId] = await agent.CreateSessionAsync());
            response.ContentType = "text/event-stream";
            await foreach (var update in agent.RunStreamingAsync(run.Messages[^1].Content, session))
            {
                if (update.Text == "") continue;
                var added = new { type = "TEXT_MESSAGE_CONTENT", messageId = update.MessageId, delta = update.Text };
                await response.WriteAsync($"data: {JsonSerializer.Serialize(added)}\n\n");
            }
        });
        await app.StartAsync();
        return app;
    }

    /// <param name="Processor">Without the time of the JIT compiler.</param>
    public sealed record Used(TimeSpan Processor, TimeSpan Compiling, long Allocated);

    private sealed record Run(string ThreadId, Message[] Messages);

    private sealed record Message(string Content);
}
