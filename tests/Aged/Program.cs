using Aged;

// Compares what each request, page and job costs on two stores, of which one is ten times as old. README.md explains it.
const double MaxRatio = 2;
int[] sizes = [10, 100];

var people = args is [_, var count] && int.TryParse(count, out var given) ? given : args.Length == 1 ? 4 : 0;
if (args is not ["sqlite" or "postgres" or "move", ..] || people < 4)
{
    Console.Error.WriteLine("Usage: Aged sqlite|postgres|move [PEOPLE]. A day has 4 people or more.");
    return 2;
}

if (args[0] == "move") return await new MoveTrial().RunAsync(people);

await using var original = args[0] == "sqlite" ? new SqliteStore() : await PostgresStore.CreateAsync();
var began = DateTimeOffset.UtcNow;
await using (var node = await ShopNode.StartAsync(original)) await Day.RunAsync(node, people);
var copier = new DayCopier(await original.ReadTablesAsync(), began);

var requests = Request.ParseAll(await File.ReadAllTextAsync(Path.Combine(AppContext.BaseDirectory, "requests.txt")));
var measured = new List<Measurement>();
foreach (var days in sizes)
{
    await using var store = await original.CloneAsync();
    await copier.FillAsync(store, days);
    measured.Add(new Measurement(store, days));
    await measured[^1].RunAsync(requests);
}

var tally = new Tally();
var failures = measured.SelectMany(size => size.Failures).Union(copier.Failures).ToList();
var larger = measured[1].Rows.ToLookup(row => row.Name, row => row.Cost);
Console.WriteLine($"{"",-7}{"statements",14}{(original is SqliteStore ? "steps" : "buffers"),20}  ratio  on days {sizes[0]} and {sizes[1]}");
foreach (var row in measured[0].Rows)
{
    var (name, small, _, mayGrow) = row;
    if (larger[name].FirstOrDefault() is not { } large) continue;

    var ratio = row.GetRatio(large, original.SmallWork);
    var isPassed = ratio <= MaxRatio || mayGrow;
    Console.WriteLine($"{(isPassed ? "passed" : "grows"),-7}{small.Statements,7}{large.Statements,7}{small.Work,10}{large.Work,10}{ratio,7:f1}  {name}");
    if (isPassed) tally.Add(isPassed);
    else failures.Add($"{name}: it costs {ratio:f1} times as much on the older store. The dearest statement is: {large.Dearest.ReplaceLineEndings(" ")}");
}

foreach (var failure in failures) tally.Report(isPassed: false, failure);
return tally.End();
