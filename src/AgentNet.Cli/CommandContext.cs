using System.CommandLine;
using System.Net.ServerSentEvents;
using System.Text.Json;
using AgentNet.Cli.Client;
using AgentNet.Cli.Hosting;
using AgentNet.Cli.Output;
using AgentNet.Client;
using AgentNet.Dashboard.Access;
using AgentNet.Gateway;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Extensions.Configuration;
using Spectre.Console;

namespace AgentNet.Cli;

/// <summary>One run of a command: its arguments, its output, and the node that it uses.</summary>
internal sealed class CommandContext(ParseResult typed, CancellationToken cancellationToken)
{
    private const int FieldWidth = 14;

    private static readonly JsonSerializerOptions Indented = new(GatewayJson.Options) { WriteIndented = true };

    public ParseResult Typed => typed;

    public CancellationToken CancellationToken => cancellationToken;

    public bool WantsJson => typed.GetValue(GlobalOptions.Json);

    /// <summary>The output for results. Only a terminal gets <see cref="SafeText"/>; redirected output stays unchanged. Everything else goes to <see cref="Error"/>.</summary>
    public TextWriter Out { get; } = IsTerminal(typed.InvocationConfiguration.Output) ? new SafeWriter(typed.InvocationConfiguration.Output) : typed.InvocationConfiguration.Output;

    public IAnsiConsole Error { get; } = Open(typed.InvocationConfiguration.Error, typed);

    /// <summary>Whether a person watches the output in a terminal, so that progress should be shown.</summary>
    public bool IsWatched => Error.Profile is { Out.IsTerminal: true, Capabilities.Interactive: true };

    public IConfigurationRoot Configuration => field ??= new ConfigurationManager().AddSettings(typed);

    /// <summary>The options of a node with these settings.</summary>
    public AgentNetOptions Options => field ??= AgentNetOptions.Read(Configuration);

    public bool IsNodeNamed => Url is not null;

    /// <summary>Whether a node is named or runs on the data folder.</summary>
    public bool HasNode => IsNodeNamed || NodeFile.FindRunning(Options.DataFolder).Count > 0;

    private string? Url => typed.GetValue(GlobalOptions.Url) ?? Variable("AGENTNET_URL");

    private string? Key => typed.GetValue(GlobalOptions.Key) ?? Variable("AGENTNET_KEY");

    public AgentNetHttpClient Node
    {
        get => field ??= Connect();
        private set;
    }

    public AgentNetHttpClient Connect(string? except = null) => CommandNodes.Connect(
        Options.DataFolder, Url, Key, typed.GetValue(GlobalOptions.Authority) ?? Variable("AGENTNET_CA"), except,

        // With --data, only nodes on that folder are used.
        otherwise: except is null && typed.GetValue(GlobalOptions.Data) is null ? new Uri(NodeHost.UsualUrl) : null,
        certificate: typed.GetValue(GlobalOptions.Certificate) ?? Variable("AGENTNET_CERT"));

    /// <summary>Uses the nodes and the store of another data folder from now on.</summary>
    public void MoveTo(string dataFolder)
    {
        Options.DataFolder = dataFolder;
        Node = Connect();
    }

    /// <summary>Returns a link to the dashboard. If the command has an API key, the link signs in once.</summary>
    public Uri LinkToDashboard(Uri node) =>
        SignInLink.Create(node, Key ?? AgentNetOptions.Read<GatewayOptions>(Configuration, GatewayOptions.Section).ApiKeys.FirstOrDefault());

    public T? Get<T>(Option<T> option) => typed.GetValue(option);

    public T Get<T>(Argument<T> argument) => typed.GetValue(argument)!;

    /// <summary>Returns an id for use in a path. An empty id, from an unset variable in a script for example, is refused: the path would mean something else.</summary>
    public string GetId(Argument<string> argument)
    {
        var id = Get(argument);
        return id is "" or "." or ".." ? throw new AgentNetException("invalid-id", $"'{id}' is not a valid {argument.Name}.") : Uri.EscapeDataString(id);
    }

    /// <param name="query">Parameters without a value are left out.</param>
    public Task<T> GetAsync<T>(string path, params (string Name, string? Value)[] query) =>
        SendAsync<T>(HttpMethod.Get, QueryHelpers.AddQueryString(path, query.Select(part => KeyValuePair.Create(part.Name, part.Value))));

    public Task<T> PostAsync<T>(string path, object? body = null) => SendAsync<T>(HttpMethod.Post, path, body);

    /// <summary>Sends a request, and repeats it at another node when the first one dies. Only for requests that may be repeated.</summary>
    public async Task<T> SendAsync<T>(HttpMethod method, string path, object? body = null) =>
        (await Node.SendAsync<T>(method, path, body, mayRepeat: true, cancellationToken))!;

    /// <summary>Sends a request that must not be repeated when a node dies.</summary>
    public async Task<T> PostOnceAsync<T>(string path, object body) => (await Node.SendAsync<T>(HttpMethod.Post, path, body, cancellationToken))!;

    /// <summary>Returns the content of an answer unchanged, since results may be of any type.</summary>
    public async Task<byte[]> GetContentAsync(string path, HttpMethod? method = null)
    {
        using var response = await Node.Connection.SendAcceptedAsync(new NodeRequest(method ?? HttpMethod.Get, path), cancellationToken);
        return await response.Content.ReadAsByteArrayAsync(cancellationToken);
    }

    /// <summary>Returns events as they happen, until it is cancelled.</summary>
    public IAsyncEnumerable<SseItem<T>> FollowAsync<T>(string path) =>
        Node.Connection.FollowAsync(new NodeRequest(HttpMethod.Get, path), Node.TypeOf<T>(), begin: null, cancellationToken);

    /// <summary>Runs something that takes a moment, and shows in a terminal what it is.</summary>
    public Task<T> DoAsync<T>(string what, Func<Task<T>> work) => IsWatched ? Error.Status().StartAsync(what, _ => work()) : work();

    /// <summary>Reads the next line of the input. Ctrl+C ends the wait, which the console itself would not do.</summary>
    public Task<string?> ReadLineAsync(TextReader input) => Task.Run(() => StandardStreams.ReadLine(input)).WaitAsync(cancellationToken);

    /// <summary>Asks a question that is answered with yes or no. Without a terminal the answer is no.</summary>
    public async Task<bool> ConfirmAsync(string question)
    {
        if (!IsWatched || Console.IsInputRedirected) return false;

        Tell($"{question} [y/N]");
        return (await ReadLineAsync(Console.In))?.Trim().ToLowerInvariant() is "y" or "yes";
    }

    /// <summary>Prints a line that is not a result, to standard error.</summary>
    public void Tell(string line) => typed.InvocationConfiguration.Error.WriteLine(SafeText.Of(line));

    /// <summary>Prints a result as JSON if --json was given, and otherwise as text for people.</summary>
    public void Print<T>(T result, Action forPeople)
    {
        if (WantsJson) Out.WriteLine(JsonSerializer.Serialize(JsonSerializer.SerializeToElement(result, GatewayJson.Options), Indented));
        else forPeople();
    }

    public void Print<T>(T result, string forPeople) => Print(result, () => Out.WriteLine(forPeople));

    public void PrintTable(Column[] columns, IEnumerable<string?[]> rows)
    {
        if (rows.Any()) TextTable.Write(Open(typed.InvocationConfiguration.Output, typed), columns, rows);
        else Tell("There are none.");
    }

    /// <summary>Prints a line for each field that has a value.</summary>
    public void PrintFields(IEnumerable<(string Name, string? Value)> fields)
    {
        foreach (var (name, value) in fields.Where(field => !string.IsNullOrEmpty(field.Value))) Out.WriteLine($"{name,-FieldWidth}{SafeText.Of(value!)}");
    }

    /// <summary>Prints environment variables as commands of the shell that set them.</summary>
    public void PrintVariables(string title, IReadOnlyDictionary<string, string> variables)
    {
        Out.WriteLine($"# {title}");
        foreach (var (name, value) in variables) Out.WriteLine(Shell.SetVariable(name, value));
        Out.WriteLine();
    }

    public void SuggestNext(string command, string dataFolder)
    {
        var folder = dataFolder == new AgentNetOptions().DataFolder ? "" : $" --data {Shell.QuotePath(dataFolder)}";
        Out.WriteLine($"\nTry in another terminal:\n  agentnet {command}{folder}");
    }

    /// <summary>Reads an environment variable. An empty one counts as not set, as in most programs.</summary>
    private static string? Variable(string name) => Environment.GetEnvironmentVariable(name) is { Length: > 0 } value ? value : null;

    private static bool IsTerminal(TextWriter writer) => new AnsiConsoleOutput(writer).IsTerminal;

    private static IAnsiConsole Open(TextWriter writer, ParseResult typed)
    {
        var isTerminal = IsTerminal(writer);
        var console = AnsiConsole.Create(new AnsiConsoleSettings { Out = new AnsiConsoleOutput(writer), Ansi = isTerminal ? AnsiSupport.Detect : AnsiSupport.No });
        if (!isTerminal) console.Profile.Width = (typed.InvocationConfiguration as Invocation)?.Width ?? int.MaxValue;
        return console;
    }
}
