using System.Diagnostics;

namespace Samples.Tests;

public sealed class AkkaShopTests : IDisposable
{
    private static readonly string[] Customers = [.. Enumerable.Range(1, 10).Select(number => $"customer{number}")];

    private readonly TemporaryFolder _folder = new();
    private readonly HttpClient _http = new();
    private readonly List<Process> _processes = [];

    public void Dispose()
    {
        KillAll();
        _http.Dispose();
        _folder.Dispose();
    }

    [Fact]
    [Trait("Speed", "Slow")]
    public async Task The_carts_outlive_a_killed_process_with_agents_as_they_do_without()
    {
        (await ShopAsync(hasAgents: false)).ShouldAllBe(receipt => receipt == "book, pen");
        (await ShopAsync(hasAgents: true)).ShouldAllBe(receipt => receipt == "Packed book, pen, book, pen.");
        (await PostAsync(await StartAsync(hasAgents: false), "checkout/customer1")).ShouldBe("book, pen, book, pen");
    }

    /// <summary>Each customer buys a book on two processes, and a pen after one of them is killed. Returns the receipts.</summary>
    private async Task<string[]> ShopAsync(bool hasAgents)
    {
        var first = await StartAsync(hasAgents);
        var second = await StartAsync(hasAgents, first);
        foreach (var customer in Customers) await PostAsync(second, $"carts/{customer}/book");

        _processes[^1].Kill();
        await WaitForMembersAsync(first, 1);
        await Task.WhenAll(Customers.Select(customer => PostAsync(first, $"carts/{customer}/pen")));
        var receipts = await Task.WhenAll(Customers.Select(customer => PostAsync(first, $"checkout/{customer}")));
        KillAll();
        return receipts;
    }

    private async Task<Shop> StartAsync(bool hasAgents, Shop? seed = null)
    {
        var shop = new Shop($"http://127.0.0.1:{Ports.Take()}", Ports.Take(), Ports.Take());
        string[] arguments =
        [
            Sample.PathOf("AkkaShop"), $"--urls={shop.Url}", $"--Port={shop.Port}", $"--Seed={(seed ?? shop).Port}", $"--Agents={hasAgents}",
            $"--AgentNet:Port={shop.NodePort}", $"--AgentNet:Seeds:0=127.0.0.1:{(seed ?? shop).NodePort}",
        ];
        _processes.Add(Process.Start(new ProcessStartInfo("dotnet", arguments) { WorkingDirectory = _folder.Path, RedirectStandardOutput = true })!);
        _processes[^1].BeginOutputReadLine();
        await WaitForMembersAsync(shop, _processes.Count);
        return shop;
    }

    private Task WaitForMembersAsync(Shop shop, int count) => Wait.UntilAsync(
        async () =>
        {
            try
            {
                return await _http.GetStringAsync($"{shop.Url}/members");
            }
            catch (HttpRequestException starting)
            {
                return starting.Message;
            }
        },
        members => members == string.Join(' ', Enumerable.Repeat("Up", count)));

    private async Task<string> PostAsync(Shop shop, string path)
    {
        using var response = await _http.PostAsync($"{shop.Url}/{path}", null);
        return await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync();
    }

    private void KillAll()
    {
        foreach (var process in _processes)
        {
            process.Kill();
            process.WaitForExit();
            process.Dispose();
        }

        _processes.Clear();
    }

    private sealed record Shop(string Url, int Port, int NodePort);
}
