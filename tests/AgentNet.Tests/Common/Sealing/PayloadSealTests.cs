using AgentNet.Messages;
using AgentNet.Sealing;
using AgentNet.Storage;
using AgentNet.Tests.Storage;
using Akka.Actor;
using Akka.Cluster;
using LinqToDB.Data;

namespace AgentNet.Tests.Sealing;

public sealed class PayloadSealTests : IDisposable
{
    private readonly StoreFolder _folder = new();
    private readonly Database _database;
    private readonly PayloadStore _payloads;

    public PayloadSealTests()
    {
        var options = new AgentNetOptions { DataFolder = _folder.Path, Seal = { Keys = [Convert.ToBase64String(new byte[32])] } };
        var seal = new PayloadSeal(options);
        _database = _folder.CreateDatabase(options);
        _database.Initialize();
        new SealKeyStore(_database, seal).Open();
        _payloads = new PayloadStore(_database, seal);
    }

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_repeated_request_equals_the_first_one_whether_its_input_is_encrypted_or_not()
    {
        var plain = new TaskRequest { Id = "task-1", Input = Payload.FromObject("swordfish") };
        var encrypted = new TaskRequest { Id = "task-1", Input = await _payloads.SaveAsync("task-1", "\"swordfish\""u8.ToArray()) };
        var other = new TaskRequest { Id = "task-1", Input = await _payloads.SaveAsync("task-1", "\"marlin\""u8.ToArray()) };

        encrypted.Input.Inline.ToStringUtf8().ShouldNotContain("swordfish");
        EndedTask.FingerprintOf(encrypted).ShouldBe(EndedTask.FingerprintOf(plain));
        EndedTask.FingerprintOf(other).ShouldNotBe(EndedTask.FingerprintOf(plain));
    }

    [Theory]
    [InlineData(10)]
    [InlineData(20_000)]
    public async Task A_payload_that_was_changed_or_belongs_to_another_owner_is_refused_and_not_taken_for_an_empty_one(int size)
    {
        var payload = await _payloads.SaveAsync("task-1", new byte[size]);
        (await _payloads.ReadAsync(payload)).Length.ShouldBe(size);

        if (payload.Stored is null) payload.SealedFor = "task-2";
        else payload.Stored.Owner = "task-2";
        using (var db = _database.Open()) db.Execute("UPDATE payloads SET owner = 'task-2'");

        (await Should.ThrowAsync<AgentNetException>(async () => await _payloads.ReadAsync(payload))).Code.ShouldBe("payload-sealed");
    }

    [Fact]
    [NotUnder(Profile.Sealed, "It needs a node without a key.")]
    [Trait("Speed", "Slow")]
    public async Task Nothing_is_encrypted_while_a_node_runs_that_could_not_decrypt_it()
    {
        await using var network = new LocalCluster(_ => { });
        await network.StartNodeAsync();
        await network.StartNodeAsync(settings: ("AgentNet:Seal:Keys", Convert.ToBase64String(new byte[32])));
        await Wait.UntilAsync(() => Cluster.Get(network.Get<ActorSystem>(1)).State.Members.Count, count => count == 2);

        (await network.Get<PayloadStore>(1).SaveAsync("task-1", "\"swordfish\""u8.ToArray())).Inline.ToStringUtf8().ShouldBe("\"swordfish\"");
    }

    [Fact]
    public void A_new_key_opens_what_earlier_ones_have_encrypted_and_they_do_not_open_what_it_encrypts()
    {
        var keys = Enumerable.Range(1, 3).Select(number => Convert.ToBase64String(Enumerable.Repeat((byte)number, 32).ToArray())).ToArray();
        var (first, stored) = Open(null, keys[0]);
        var content = first.TrySeal("task-1", "swordfish"u8)!;

        // Each key is added before the last one is removed, whatever the order in the settings.
        (_, stored) = Open(stored, keys[1], keys[0]);
        (_, stored) = Open(stored, keys[1]);
        (_, stored) = Open(stored, keys[1], keys[2]);
        (var last, stored) = Open(stored, keys[2]);

        last.Keys[SealKey.NameOf(content)].TryOpen("task-1", content).ShouldBe("swordfish"u8.ToArray());
        SealKey.NameOf(last.TrySeal("task-1", "marlin"u8)).ShouldNotBeOneOf([.. first.Keys.Keys]);
        foreach (var key in keys[..2]) Should.Throw<AgentNetException>(() => Open(stored, key)).Code.ShouldBe("payload-sealed");

        static (PayloadSeal Seal, string? Stored) Open(string? stored, params string[] keys)
        {
            var seal = new PayloadSeal(new AgentNetOptions { Seal = { Keys = keys } });
            return (seal, seal.Open(stored));
        }
    }

    [Theory]
    [InlineData("no key")]
    [InlineData("c2hvcnQ=")]
    public void A_key_must_have_32_bytes(string key) =>
        Should.Throw<AgentNetException>(() => new PayloadSeal(new AgentNetOptions { Seal = { Keys = [key] } })).Code.ShouldBe("invalid-setting");
}
