using System.Collections;
using System.Text;
using AgentNet.Messages;
using AgentNet.Sealing;
using AgentNet.Tasks;
using Google.Protobuf;
using Google.Protobuf.Reflection;

namespace AgentNet.Tests.Sealing;

public sealed class TextSealTests
{
    private const string Secret = "PRIVATEWORD";

    private static readonly byte[] Key = [.. Enumerable.Repeat((byte)67, SealKey.Size)];

    [Fact]
    public void Every_text_of_events_and_snapshots_is_encrypted_and_comes_back()
    {
        var key = new SealKey(Key);
        key.Publish();
        var turn = new Turn { Events = { TaskEvent.Descriptor.Oneofs[0].Fields.Select(kind => (TaskEvent)Fill(new TaskEvent(), kind)) } };
        var task = (TaskInfo)Fill(new TaskInfo());
        var snapshot = new CoordinatorSnapshot { OpenTasks = { task }, UnstoredTasks = { new UnstoredTask { Task = task } }, RecentTurns = { turn } };
        var (before, turnBefore) = (snapshot.Clone(), turn.Clone());

        new TextSeal(key).Seal(snapshot);

        Encoding.Latin1.GetString(before.ToByteArray()).ShouldContain(Secret);
        Encoding.Latin1.GetString(snapshot.ToByteArray()).ShouldNotContain(Secret);
        (task, turn).ShouldBe((before.OpenTasks[0], turnBefore));
        TextSeal.Open(CoordinatorSnapshot.Parser.ParseFrom(snapshot.ToByteArray())).ShouldBe(before);
    }

    [Fact]
    public void The_text_of_one_task_cannot_be_read_as_that_of_another()
    {
        var key = new SealKey(Key);
        key.Publish();
        var stored = new TextSeal(key).Seal(new TaskInfo { Request = new TaskRequest { Id = "a" }, Problem = new Problem("wrong", Secret) });

        stored.Request.Id = "b";

        TaskInfo.Read(stored.ToByteArray()).Problem.Message.ShouldStartWith(TextSeal.Prefix);
    }

    [Theory]
    [InlineData("(encrypted) ")]
    [InlineData("(encrypted) AAAA")]
    [InlineData("(encrypted) by me")]
    public void A_text_that_only_looks_encrypted_stays_as_it_is(string text)
    {
        var key = new SealKey(Key);
        key.Publish();
        var task = new TaskInfo { Request = new TaskRequest { Id = "a" }, Problem = new Problem("wrong", text) };

        TaskInfo.Read(task.ToByteArray()).ShouldBe(task);
        TaskInfo.Read(new TextSeal(key).Seal(task).ToByteArray()).ShouldBe(task);
    }

    [Fact]
    public async Task The_files_of_a_store_with_a_key_have_no_message_of_progress_or_errors()
    {
        await using var network = new LocalCluster(net => net.AddAgent<Clerk>());
        (string, string)[] settings = [("AgentNet:Seal:Keys", Convert.ToBase64String(Key)), ("AgentNet:Tasks:EventsPerSnapshot", "3")];
        await network.StartNodeAsync("", settings);
        await network.Nodes[0].UntilReadyAsync();
        var tasks = network.Get<TaskClient>();
        var request = new TaskRequest { Capability = "ask", Input = Payload.FromObject(Secret), RetryDelay = 3_600_000, MaxRetryDelay = 3_600_000 };
        await tasks.SubmitAsync([new TaskRequest(request) { Id = "failed", MaxRetries = 0 }, new TaskRequest(request) { Id = "open" }]);
        await tasks.WaitAsync("failed");
        await Wait.UntilAsync(() => tasks.GetAsync("open"), task => task.Problem is not null);

        await network.RestartAsync(settings);
        await network.Nodes[0].UntilReadyAsync();

        tasks = network.Get<TaskClient>();
        foreach (var id in (string[])["failed", "open"])
        {
            var task = await tasks.GetAsync(id);
            (task.Progress.Message, task.Problem.Message).ShouldBe((Secret, $"InvalidOperationException: {Secret}"));
            task.Attempts[0].Problem.Message.ShouldContain(Secret);
        }

        foreach (var file in Directory.GetFiles(network.Get<AgentNetOptions>().DataFolder, "agentnet.db*", SearchOption.AllDirectories))
        {
            if (!file.EndsWith(".db", StringComparison.Ordinal) && !file.EndsWith("-wal", StringComparison.Ordinal)) continue;

            using var reader = new StreamReader(new FileStream(file, FileMode.Open, FileAccess.Read, FileShare.ReadWrite), Encoding.Latin1);
            (await reader.ReadToEndAsync()).Contains(Secret, StringComparison.Ordinal).ShouldBeFalse(file);
        }
    }

    /// <summary>Sets every field that leads to a progress, a problem or a step.</summary>
    private static IMessage Fill(IMessage message, FieldDescriptor? kind = null)
    {
        foreach (var field in message.Descriptor.Fields.InDeclarationOrder().Where(field => field is { FieldType: FieldType.Message, IsMap: false }))
        {
            if (kind is not null && field.ContainingOneof == kind.ContainingOneof && field != kind) continue;

            var value = field.MessageType.Parser.ParseFrom(ByteString.Empty) switch
            {
                Problem => new Problem("wrong", Secret),
                Progress => new Progress { Fraction = 0.5, Message = Secret },
                TaskStep => TaskStep.OfWarning(new Problem("wrong", Secret), "call", at: 1),
                var other => Fill(other),
            };
            if (field.IsRepeated) ((IList)field.Accessor.GetValue(message)).Add(value);
            else field.Accessor.SetValue(message, value);
        }

        return message;
    }

    [Agent("clerk")]
    internal sealed class Clerk(TaskClient tasks)
    {
        [Capability("ask")]
        public async Task<string> AskAsync(string question, TaskContext context)
        {
            context.Progress(0.5, question);
            await Wait.UntilAsync(() => tasks.GetAsync(context.TaskId), task => task.Progress is not null);
            throw new InvalidOperationException(question);
        }
    }
}
