using AgentNet.Dashboard.Access;
using AgentNet.Dashboard.Layout;
using AgentNet.Dashboard.Network;
using AgentNet.Dashboard.Parts;
using Bunit;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Rendering;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Dashboard.Tests;

public sealed class LivePageTests : BunitContext
{
    public LivePageTests() => Services
        .AddSingleton(new NetworkMonitor(null!, null!, null!, null!, null!, null!, null!, null!))
        .AddSingleton(new Operator(null!, null!, null!, null!, null!, null!, null!, null!, null!, null!, new(new AgentNetOptions(), null!), null!))
        .AddSingleton(new Browser(JSInterop.JSRuntime));

    [Fact]
    public void A_slow_answer_does_not_replace_a_newer_one()
    {
        var slow = new TaskCompletionSource<string>();
        var page = Render<Page>(parameters => parameters.Add(page => page.Answer, slow.Task));
        page.Render(parameters => parameters.Add(page => page.Answer, Task.FromResult("new")));

        slow.SetResult("old");

        page.WaitForAssertion(() => page.Markup.ShouldBe("new after old"));
    }

    [Fact]
    public void A_page_says_why_it_shows_nothing() =>
        Render<Page>(parameters => parameters.Add(page => page.Answer, Task.FromException<string>(new AgentNetException("unknown-task", "There is no such task."))))
            .Markup.ShouldBe("There is no such task.");

    private sealed class Page : LivePage
    {
        private readonly List<string> _answers = [];

        [Parameter]
        public Task<string> Answer { get; set; } = null!;

        protected override async Task ReadAsync() => _answers.Insert(0, await Answer);

        protected override void BuildRenderTree(RenderTreeBuilder builder) => builder.AddContent(0, Problem ?? string.Join(" after ", _answers));
    }
}
