using Akka.Actor;
using Akka.Persistence;

namespace AkkaShop;

/// <summary>The cart of one customer. It answers each command with its items.</summary>
internal sealed class Cart : ReceivePersistentActor
{
    private readonly List<string> _items = [];

    public Cart(string customer)
    {
        PersistenceId = $"cart-{customer}";
        Recover<ItemAdded>(added => _items.Add(added.Item));
        Command<Show>(_ => Answer());
        Command<Add>(add => Persist(new ItemAdded { Item = add.Item }, added =>
        {
            _items.Add(added.Item);
            Answer();
        }));
    }

    public override string PersistenceId { get; }

    private void Answer() => Sender.Tell(string.Join(", ", _items));

    public sealed record Add(string Item);

    public sealed record Show;
}
