using System.Runtime.CompilerServices;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.Options;
using static AgentNet.Gateway.Tests.Callers.WaitingRunTests;

namespace AgentNet.Gateway.Tests.Callers;

/// <summary>The layers that an application has around its model, and its ways of asking.</summary>
[NotUnder(Profile.SecondTenant, "Each visit has a new user.")]
public sealed class MiddlewareTests(CallerNode node) : IClassFixture<CallerNode>
{
    [Fact]
    public async Task A_layer_that_refuses_is_asked_once()
    {
        var count = 0;
        var v = new Visit(node, "client")
        {
            Layers = client => client.UseFunctionInvocation()
                .Use((_, _, _, _) => throw new InvalidOperationException($"Refusal {Interlocked.Increment(ref count)}")),
        };

        var refusal = await Should.ThrowAsync<InvalidOperationException>(v.RunAsync(() => v.Client.GetResponseAsync("hello")));

        refusal.Message.ShouldBe("Refusal 1");
    }

    [Fact]
    public async Task A_layer_that_keeps_its_updates_finds_them_unchanged()
    {
        List<(ChatResponseUpdate Update, IList<AIContent> Contents, string? MessageId)> kept = [];
        var v = new Visit(node, "client") { Layers = client => client.UseFunctionInvocation().Use(getResponseFunc: null, KeepAsync) };

        await v.RunAsync(() => v.Client.GetStreamingResponseAsync("hello").ToChatResponseAsync());

        kept.ShouldNotBeEmpty();
        kept.ShouldAllBe(one => one.Update.Contents == one.Contents && one.Update.MessageId == one.MessageId);

        async IAsyncEnumerable<ChatResponseUpdate> KeepAsync(
            IEnumerable<ChatMessage> messages, ChatOptions? options, IChatClient inner, [EnumeratorCancellation] CancellationToken stop)
        {
            await foreach (var update in inner.GetStreamingResponseAsync(messages, options, stop))
            {
                kept.Add((update, update.Contents, update.MessageId));
                yield return update;
            }
        }
    }

    [Fact]
    public async Task A_cache_around_the_tools_gets_a_warning()
    {
        var cache = new MemoryDistributedCache(Options.Create(new MemoryDistributedCacheOptions()));
        var v = new Visit(node, "client") { Layers = client => client.UseDistributedCache(cache).UseFunctionInvocation() };

        await v.RunAsync(() => v.Client.GetResponseAsync("look", new() { Tools = v.Tools }));

        node.Log.Text.ShouldContain("tools run in every request");
    }

    [Theory]
    [InlineData("durable")]
    [InlineData("client")]
    public async Task An_approval_that_is_answered_in_a_stream_gets_no_warning(string wiring)
    {
        await OracleTests.VisitAsync(node, Patterns.All.Single(pattern => pattern.Name == "approval"), wiring);

        node.Log.Text.ShouldNotContain("its chat client is unknown");
    }

    [Fact]
    public async Task A_typed_call_whose_run_waits_says_so_or_gets_the_token_that_it_has_asked_for()
    {
        var v = new Visit(node, "durable");
        await v.RunAsync(async () =>
        {
            await RefusedAsync("run-waits", v.Agent.RunAsync<Bill>("refund"));
            (await v.Agent.RunAsync<Bill>("refund", options: new() { AllowBackgroundResponses = true })).ContinuationToken.ShouldNotBeNull();
        });
        await v.ApproveAsync();

        await v.UntilEndedAsync();
        v.Effects.ShouldBe(["refund"]);
    }

    [Fact]
    public async Task Ids_that_each_chat_counts_from_one_are_no_retries()
    {
        var v = new Visit(node, "durable");
        for (var chat = 0; chat < 2; chat++)
            await v.RunAsync(async () => await v.Agent.RunAsync(new ChatMessage(ChatRole.User, "pay") { MessageId = "1" }, await v.Agent.CreateSessionAsync()));

        v.Effects.ShouldBe(["pay", "pay"]);
        node.Log.Text.ShouldContain("a MessageId has fewer than 16 characters");
    }

    private sealed record Bill(int Total);
}
