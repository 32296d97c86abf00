using System.Reflection;
using AgentNet.Agents;
using AgentNet.Storage;
using AgentNet.Tasks;

namespace AgentNet.Tests.Storage;

public sealed class SystemNamesTests : IDisposable
{
    private const string KeyName = "key-0b0e7c1c-52f4-4c4b-9d0e-3f1f5d6a7b8c";

    private readonly StoreFolder _folder = new();
    private readonly PayloadStore _payloads;
    private readonly DashboardStore _dashboard;

    public SystemNamesTests()
    {
        var database = _folder.CreateDatabase();
        database.Initialize();
        _payloads = new PayloadStore(database);
        _dashboard = new DashboardStore(database);
    }

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Each_name_is_reserved_or_cannot_be_an_id()
    {
        foreach (var field in typeof(SystemNames).GetFields(BindingFlags.Public | BindingFlags.Static))
        {
            var name = $"{field.GetRawConstantValue()}";
            if (field.Name.Contains("Owner")) (TaskRequestRules.IsValidId(name) || AgentId.IsConversation(name)).ShouldBeFalse(name);
            else if (field.Name.Contains("Key")) SystemNames.IsStateKey(name).ShouldBeTrue(name);
        }
    }

    [Fact]
    public async Task A_task_named_dashboard_neither_adds_nor_deletes_keys()
    {
        _dashboard.AddKey(KeyName, "<key />");

        await _payloads.SaveAsync("dashboard", new byte[PayloadStore.MaxInlineSize + 1]);
        _dashboard.GetKeys().ShouldBe(["<key />"]);

        await _payloads.DeleteRefusedAsync("dashboard");
        _dashboard.GetKeys().ShouldBe(["<key />"]);
    }

    [Fact]
    public async Task Keys_of_an_earlier_version_are_taken_over_but_not_the_steps_of_a_task()
    {
        await _payloads.AddAsync("dashboard", KeyName, "<key />"u8.ToArray());
        await _payloads.AddAsync("dashboard", $"step {KeyName}", "<planted />"u8.ToArray());

        _dashboard.GetKeys().ShouldBe(["<key />"]);
        _dashboard.GetKeys().ShouldBe(["<key />"]);
        (await _payloads.FindAsync(SystemNames.DashboardOwner, KeyName)).ShouldNotBeNull();
    }
}
