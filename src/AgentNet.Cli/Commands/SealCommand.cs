using System.CommandLine;
using System.Text.Json;
using AgentNet.Agents;
using AgentNet.Common;
using AgentNet.Common.Sealing;

namespace AgentNet.Cli.Commands;

/// <summary>Creates the keys of a service, and seals values for it. Neither needs a node.</summary>
internal static class SealCommand
{
    public static CliCommand Create() =>
        new("seal", "Encrypts values so that only one service can read them", "agentnet seal keys billing") { CreateKeys(), CreateValue() };

    private static CliCommand CreateKeys()
    {
        var service = new Argument<string>("SERVICE") { Description = "The service that will open the values" };
        var command = new CliCommand("keys", "Creates a pair of keys for a service, and prints the settings that use them", "agentnet seal keys billing") { service };
        command.SetAction(context =>
        {
            var name = context.Get(service);
            if (!Names.IsValid(name)) throw new AgentNetException("invalid-request", $"'{name}' is not the name of a service. Use its AgentNet:Service.");

            var (privateKey, publicKey) = ServiceKey.CreatePair();
            context.Print(new { privateKey, publicKey }, () =>
            {
                context.PrintVariables($"Set this only for the nodes of {name}:", new Dictionary<string, string> { ["AgentNet__Seal__PrivateKeys__0"] = privateKey });

                // Shells allow no dashes in the names of variables.
                var variable = $"AgentNet__Seal__PublicKeys__{name.Replace("-", "")}";
                context.PrintVariables($"Set this for the programs that seal values for {name}:", new Dictionary<string, string> { [variable] = publicKey });
                context.Tell("Keep the private key in a safe place too: without it, these values cannot be read.");
            });
        });
        return command;
    }

    private static CliCommand CreateValue()
    {
        var service = new Argument<string>("SERVICE") { Description = "The service that will open the value: a name in AgentNet:Seal:PublicKeys" };
        var input = new Argument<string>("INPUT") { Description = "@FILE with the JSON of the value, or - for standard input" };
        var command = new CliCommand("value", "Seals a value for a service, and prints the text to use in an input", "agentnet seal value billing @card.json")
        {
            service, input,
        };
        command.SetAction(async context =>
        {
            // Other users can see a command line, and the sender cannot check afterwards what was sealed.
            if (context.Get(input) is not ("-" or ['@', _, ..]))
                throw new AgentNetException("invalid-input", "Name a file with the value, such as @card.json, or - for standard input.");

            var content = (await JsonInput.ReadAsync([context.Get(input)], () => Task.FromResult("")))!;
            var value = JsonElement.Parse(content.Utf8.Span);
            if (value.ValueKind == JsonValueKind.String && string.IsNullOrWhiteSpace(value.GetString()))
                throw new AgentNetException("invalid-input", "The value is empty. Check the file, or the program that writes to standard input.");

            var text = new Sealer(context.Options).Seal(value, context.Get(service)).ToString();
            context.Print(text, forPeople: text);
        });
        return command;
    }
}
