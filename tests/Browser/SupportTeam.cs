using System.Collections.Concurrent;
using AgentNet;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace BrowserTests;

/// <summary>The agents of a shop. They answer customers, ask each other and a person, send partial results, and sometimes fail.</summary>
[Agent("support", Instances = 3, MaxConcurrency = 20, Tags = ["customers"])]
internal sealed class Support
{
    [Capability("answer-customer", Description = "Answers a question of a customer. Refunds need a person's word.")]
    public async Task<string> AnswerAsync(CustomerQuestion question, TaskContext context)
    {
        context.Progress(0.1, "Reading what the shop knows");
        var facts = await Task.WhenAll(
            context.CallAsync<string>("look-up", "orders"),
            context.CallAsync<string>("look-up", "deliveries"),
            context.CallAsync<string>("look-up", "terms of sale"));
        if (question.Refund > 0 && !await context.ApproveAsync($"May {question.Customer} get {question.Refund:0.00} € back?")) return "We are sorry.";

        context.Progress(0.6, "Writing the answer");
        return await context.CallAsync<string>("write", $"{question.Customer} asks: {question.Text} We know {string.Join(", ", facts)}.");
    }
}

internal sealed record CustomerQuestion(string Customer, string Text, Language Language = Language.English, bool IsUrgent = false, double Refund = 0);

internal enum Language
{
    English,
    German,
    Chinese,
}

[Agent("archivist", MaxConcurrency = 10, Tags = ["documents"])]
internal sealed class Archivist : IHealthCheck
{
    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default) =>
        Task.FromResult(HealthCheckResult.Healthy("All shelves are in order."));

    [Schedule("0 7 * * MON-FRI", Zone = "Europe/Berlin", Input = "\"orders\"")]
    [Capability("look-up", Description = "Finds what the shop has written down about a subject.")]
    public async Task<string> LookUpAsync(string subject, TaskContext context)
    {
        await Task.Delay(200 + (subject.Length * 40), context.CancellationToken);
        return $"something about {subject}";
    }
}

[Agent("writer", MaxConcurrency = 10, Tags = ["documents"])]
internal sealed class Writer
{
    private const string Letter = "Thank you for your question. Your parcel has left our warehouse on Friday and is on its way to you. It should be there within two days; if it is not, write to us again and we send another one at once. Kind regards, your support team";

    /// <summary>A letter about one of these subjects stops after its first word, until its pause ends.</summary>
    public static ConcurrentDictionary<string, Task> Pauses { get; } = [];

    [Capability("write", Description = "Writes a letter, word by word.")]
    public async Task<string> WriteAsync(string about, TaskContext context)
    {
        foreach (var word in Letter.Split(' '))
        {
            await Task.Delay(60, context.CancellationToken);
            await context.PartialAsync($"{word} ");
            if (Pauses.TryGetValue(about, out var pause)) await pause.WaitAsync(context.CancellationToken);
        }

        return Letter;
    }
}

[Agent("postman", Instances = 2, MaxConcurrency = 5)]
internal sealed class Postman
{
    [Capability("send-mail", Description = "Sends a mail. Its server is not always there.")]
    public async Task<string> SendAsync(string to, CancellationToken cancellationToken)
    {
        await Task.Delay(50, cancellationToken);
        return to.Contains("example.com") ? throw new PermanentTaskException("mail-refused", "The server of example.com refuses the connection.") : $"Sent to {to}.";
    }
}
