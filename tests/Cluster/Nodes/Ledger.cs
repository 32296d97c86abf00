using AgentNet;

namespace ClusterTests.Nodes;

/// <summary>Appends the number of each message to a file for its sender, which outlives the node.</summary>
[Agent("ledger", Instances = 6)]
internal sealed class Ledger(IConfiguration configuration)
{
    public static string FileOf(string folder, string sender) => Path.Combine(folder, $"{sender}.ledger");

    [MessageHandler("book")]
    public void Book(int number, MessageContext context) => File.AppendAllText(FileOf(configuration["Runs"]!, context.Sender), $"{number}\n");
}
