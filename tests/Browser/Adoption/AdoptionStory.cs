using System.Security.Cryptography;
using System.Text.RegularExpressions;
using BrowserTests.Adoption.Applications;
using static BrowserTests.Chats.ChatWindow;

namespace BrowserTests.Adoption;

/// <summary>An application behaves on two nodes as it does without the product, keeps 50 users apart, and repeats nothing after a kill.</summary>
internal sealed class AdoptionStory(string[] program, Func<Uri, string, Task<Customer>> signInAsync)
{
    public static List<(string Name, Func<Task> Story)> All(Visitor visitor) =>
    [
        ("a shop becomes durable", Of<Shop>(Customers.ConnectToHubAsync).RunAsync),
        ("an API becomes durable", Of<ScopedApi>(Customers.CallApiAsync).RunAsync),
        ("a team becomes durable", Of<McpTeam>(Customers.CallApiAsync).RunAsync),
        ("a Blazor chat becomes durable",
            new AdoptionStory(ProgramNodes.Sample("BlazorChat"), (site, user) => Customers.OpenPageAsync(visitor, site, user)).RunAsync),
    ];

    private static AdoptionStory Of<T>(Func<Uri, string, Task<Customer>> signInAsync) =>
        new([typeof(T).Assembly.Location, Application.Command, typeof(T).Name], signInAsync);

    private async Task RunAsync()
    {
        var before = await ShopAloneAsync();
        await using var backend = new Backend();
        await using var nodes = new ProgramNodes(program);
        var key = Convert.ToBase64String(RandomNumberGenerator.GetBytes(32));
        string[] settings = [.. backend.Settings, "--environment=Development", $"--AgentNet:Seal:Keys={key}"];
        Uri[] sites = [await nodes.StartAsync("n1", settings), await nodes.StartAsync("n2", settings)];

        var after = await ShopAsync(sites[1], backend);
        foreach (var (alone, durable) in before.Zip(after)) Expect(alone == durable, $"Alone:\n{alone}\nDurable:\n{durable}");
        await ServeCrowdAsync(sites, backend);

        var bob = await signInAsync(sites[0], "bob");
        _ = bob("nails slowglue paint");
        await Wait.UntilAsync(() => backend.Hanging.ContainsKey("slowglue"));
        nodes.Kill("n1");
        await Wait.UntilAsync(() => backend.Prompts.Last(), prompt => prompt.Contains("paint is in the basket", StringComparison.Ordinal));
        Expect(backend.BasketOf("bob") == "nails slowglue paint", $"After the kill, the basket has: {backend.BasketOf("bob")}");
        Expect(backend.BasketOf("ada") == after[^1], $"The stopped run has gone on: {backend.BasketOf("ada")}");
    }

    private async Task<List<string>> ShopAloneAsync()
    {
        await using var backend = new Backend();
        await using var alone = new ProgramNodes(program) { ReadyLine = "Application started" };
        return await ShopAsync(await alone.StartAsync("alone", [.. backend.Settings, "--environment=Development", "--Durable=false"]), backend);
    }

    /// <summary>Returns what the customers and the model have seen, and last what is in Ada's basket.</summary>
    private async Task<List<string>> ShopAsync(Uri site, Backend backend)
    {
        var ada = await signInAsync(site, "ada");
        var eve = await signInAsync(site, "eve");
        List<string> seen = [await ada("tea milk"), await eve("gold"), await ada("honey")];
        Expect(backend.BasketOf("ada") == "tea milk honey", $"The basket has '{backend.BasketOf("ada")}' after: {seen[^1]}\n{backend.Prompts.LastOrDefault()}");

        using var stop = new CancellationTokenSource();
        Task stopped = ada("jam slowbread", stop.Token);
        await Wait.UntilAsync(() => backend.Hanging.ContainsKey("slowbread"));
        await stop.CancelAsync();
        await stopped.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Wait.UntilAsync(() => !backend.Hanging["slowbread"]);

        Expect(backend.BasketOf("ada") == "tea milk honey jam", $"The basket has: {backend.BasketOf("ada")}");
        return [.. seen, .. backend.Prompts, backend.BasketOf("ada")];
    }

    /// <summary>Each user orders their own name. The model answers only when all have asked.</summary>
    private async Task ServeCrowdAsync(Uri[] sites, Backend backend)
    {
        Dictionary<string, Customer> crowd = [];
        for (var number = 0; number < Backend.CrowdSize; number++) crowd[$"user{number}"] = await signInAsync(sites[number % 2], $"user{number}");

        var answers = await Task.WhenAll(crowd.Select(user => user.Value(user.Key))).WaitAsync(TimeSpan.FromMinutes(2));
        foreach (var (user, answer) in crowd.Keys.Zip(answers))
            Expect(backend.BasketOf(user) == user && UsersIn(answer).SequenceEqual([user]), $"{user} has '{backend.BasketOf(user)}', and sees: {answer}");
        Expect(backend.Prompts.All(prompt => UsersIn(prompt).Count() <= 1), "The model has seen two users in one request.");

        static IEnumerable<string> UsersIn(string text) => Regex.Matches(text, @"user\d+").Select(match => match.Value).Distinct();
    }
}
