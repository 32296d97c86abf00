using System.Text;
using AgentNet.Sealing;
using LinqToDB;

namespace AgentNet.Storage;

/// <summary>Stores the application's keys of ASP.NET Core Data Protection.</summary>
internal sealed class KeyRingStore(Database database, PayloadSeal seal)
{
    private const string Owner = SystemNames.KeyRingOwner;

    public IEnumerable<string> Read() => database
        .Read(db => db.GetTable<PayloadRow>().Where(row => row.Owner == Owner).ToList())
        .Select(row => Encoding.UTF8.GetString(PayloadStore.Open(Owner, row.Content)!));

    public void Add(string name, string key)
    {
        var plain = Encoding.UTF8.GetBytes(key);
        database.Write([$"INSERT INTO payloads(owner, hash, content) VALUES ({Owner}, {name}, {seal.TrySeal(Owner, plain) ?? plain}) ON CONFLICT DO NOTHING"]);
    }
}
