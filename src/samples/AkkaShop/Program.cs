using AgentNet;
using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Hosting.SBR;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using Akka.Persistence.Sql.Hosting;
using Akka.Remote.Hosting;
using AkkaShop;

// An application of Akka.NET with its own cluster and journal, and one agent. See docs/deploy/akka.md.
var builder = WebApplication.CreateBuilder(args);
var (port, seed) = (builder.Configuration.GetValue("Port", 8110), builder.Configuration.GetValue("Seed", 8110));
builder.Services.AddAkka("shop", akka => akka
    .WithRemoting("127.0.0.1", port)
    .WithClustering(new ClusterOptions
    {
        Roles = ["backend"],
        SeedNodes = [$"akka.tcp://shop@127.0.0.1:{seed}"],
        SplitBrainResolver = new KeepOldestOption(),
    })
    .WithSqlPersistence("Data Source=carts.db", LinqToDB.ProviderName.SQLiteMS)
    .WithShardRegion<Cart>(
        "carts",
        customer => Props.Create(() => new Cart(customer)),
        HashCodeMessageExtractor.Create(10, _ => null),
        new ShardOptions { Role = "backend", StateStoreMode = StateStoreMode.DData })
    .WithSingleton<Cashier>("cashier", (_, _, resolver) => resolver.Props<Cashier>(), new ClusterSingletonOptions { Role = "backend" }));

// Only this is new. With --Agents=false, the application runs as it did before.
if (builder.Configuration.GetValue("Agents", true))
    builder.AddAgentNet(defaults: "0.5", net => net.AddAgent("packer", "pack", (string items) => $"Packed {items}."));

var app = builder.Build();
var timeout = TimeSpan.FromMinutes(1);
app.MapPost("/carts/{customer}/{item}", (string customer, string item, IRequiredActor<Cart> carts) =>
    carts.ActorRef.Ask<string>(new ShardingEnvelope(customer, new Cart.Add(item)), timeout));
app.MapPost("/checkout/{customer}", (string customer, IRequiredActor<Cashier> cashier) => cashier.ActorRef.Ask<string>(customer, timeout));
app.MapGet("/members", (ActorSystem system) => string.Join(' ', Akka.Cluster.Cluster.Get(system).State.Members.Select(member => member.Status)));
app.Run();
