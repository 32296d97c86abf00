using AgentNet;
using AgentNet.Messages;
using AgentNet.Tasks;
using FederatedLearning;

const int Rounds = 5;

if (args is [var hospital])
{
    await Hospital.RunAsync(hospital);
    return;
}

var builder = WebApplication.CreateBuilder(args);
builder.Logging.SetMinimumLevel(LogLevel.Error);
builder.WebHost.UseUrls("http://127.0.0.1:0");

// The node starts this program once for each hospital, and again after a crash.
foreach (var name in Hospital.Names) builder.Configuration[$"AgentNet:HostedWorkers:{name}:Command"] = $"dotnet \"{typeof(Hospital).Assembly.Location}\" {name}";
builder.AddAgentNet(defaults: "0.5", net => net.AddAgent<Trainer>());
await using var app = builder.Build();
app.MapAgentNet();
await app.StartAsync();

// The id makes the next start of this program continue the same training.
var tasks = app.Services.GetRequiredService<TaskClient>();
var training = new TaskRequest { Id = "training", Capability = "train", Input = Payload.FromObject(Rounds) };
var ended = await tasks.RunAsync(training, app.Lifetime.ApplicationStopping);
var together = await tasks.ReadAsync<Model>(ended.Result) ?? throw new AgentNetException(ended.Problem);

// For comparison only: in reality, no one can collect this data.
var data = Hospital.Names.Select((_, number) => Patient.Generate(number, Hospital.Patients, seed: number)).ToList();
var others = Hospital.Names.SelectMany((_, number) => Patient.Generate(number, 2000, seed: 100 + number)).ToList();
Console.WriteLine("Other patients that the model judges correctly:");
Console.WriteLine($"{together.MeasureAccuracy(others):P1} if the hospitals train together");
Console.WriteLine($"{Measure(data.SelectMany(patients => patients)):P1} if all data is in one place");
Console.WriteLine($"{data.Average(Measure):P1} if each hospital trains alone, on average");
await app.StopAsync();

double Measure(IEnumerable<Patient> patients) => new Model(new double[5]).Improve([.. patients], Rounds * Hospital.Steps).MeasureAccuracy(others);
