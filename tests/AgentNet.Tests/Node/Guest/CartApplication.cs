using AgentNet.Tasks;
using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Event;
using Akka.Hosting;
using Akka.Persistence;
using Akka.Persistence.Sql.Hosting;
using Akka.Remote.Hosting;
using Google.Protobuf.WellKnownTypes;

namespace AgentNet.Tests.Node.Guest;

/// <summary>An ordinary application of Akka.NET: a role, a shard region, a singleton, a journal with events in Protobuf, timers and logs.</summary>
internal static class CartApplication
{
    public const string Role = "backend";

    /// <summary>What only an application with an actor system of its own configures.</summary>
    public static AkkaConfigurationBuilder WithOwnCluster(this AkkaConfigurationBuilder akka, Address? seed) => akka
        .WithRemoting("127.0.0.1", 0)
        .ConfigureLoggers(loggers => loggers.ClearLoggers().AddLoggerFactory())
        .AddHocon("akka.cluster.split-brain-resolver { active-strategy = keep-oldest, stable-after = 2s }", HoconAddMode.Prepend)
        .AddHocon("akka.cluster.down-removal-margin = 1s", HoconAddMode.Prepend)
        .AddStartup((system, _) => Akka.Cluster.Cluster.Get(system).Join(seed ?? Akka.Cluster.Cluster.Get(system).SelfAddress));

    public static AkkaConfigurationBuilder WithCarts(this AkkaConfigurationBuilder akka, string database, string plugin = "sql") => akka
        .WithClustering(new ClusterOptions { Roles = [Role] })
        .WithSqlPersistence($"Data Source={database};Pooling=false", LinqToDB.ProviderName.SQLiteMS, pluginIdentifier: plugin)
        .WithShardRegion<Cart>(
            "carts",
            id => Props.Create(() => new Cart(id)),
            HashCodeMessageExtractor.Create(10, _ => null),
            new ShardOptions { Role = Role, StateStoreMode = StateStoreMode.DData })
        .WithSingleton<Cashier>("cashier", (_, _, resolver) => resolver.Props<Cashier>(), new ClusterSingletonOptions { Role = Role });

    public sealed class Cart : ReceivePersistentActor
    {
        private readonly List<string> _items = [];

        public Cart(string id)
        {
            PersistenceId = $"cart-{id}";

            // StringValue stands for any class that protoc generates.
            Recover<StringValue>(added => _items.Add(added.Value));
            Command<string>(item => Persist(new StringValue { Value = item }, added =>
            {
                _items.Add(added.Value);
                Context.GetLogger().Info("The cart has got {0}.", item);
                Sender.Tell(string.Join(' ', _items));
            }));
        }

        public override string PersistenceId { get; }
    }

    /// <summary>Asks a cart, which it finds in the registry of its own system, and then an agent.</summary>
    public sealed class Cashier : ReceiveActor
    {
        public Cashier(IRequiredActor<Cart> carts, IEnumerable<TaskClient> tasks) => ReceiveAsync<string>(async customer =>
        {
            var items = await carts.ActorRef.Ask<string>(new ShardingEnvelope(customer, "receipt"));
            Sender.Tell(tasks.SingleOrDefault() is { } agents ? await agents.CallAsync<string>("pack", items) : items);
        });
    }
}
