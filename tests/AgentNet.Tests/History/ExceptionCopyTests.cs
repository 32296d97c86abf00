using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using AgentNet.Durable.Values;
using AgentNet.Messages;
using Google.Protobuf;
using static AgentNet.Tests.History.ValueComparerTests;

namespace AgentNet.Tests.History;

public sealed class ExceptionCopyTests
{
    [Fact]
    public void Data_keeps_its_types_also_in_inner_exceptions()
    {
        var inner = new IOException("Gone") { Data = { [7] = HttpStatusCode.Gone, ["card"] = new Card(80, "4242"), ["none"] = null } };
        var error = new InvalidOperationException("No.", inner) { Data = { ["code"] = "declined", ["tries"] = 3L }, HelpLink = "https://bank.example" };

        var copy = CopyWhole(error);

        (copy.Data["code"], copy.Data["tries"], copy.HelpLink).ShouldBe(("declined", 3L, "https://bank.example"));
        copy.InnerException!.Data[7].ShouldBe(HttpStatusCode.Gone);
        copy.InnerException.Data["card"].ShouldBe(new Card(80, "4242"));
        copy.InnerException.Data.Contains("none").ShouldBeTrue();
    }

    [Fact]
    public void Fields_keep_derived_types_tuples_and_other_exceptions()
    {
        var copy = CopyWhole(new BankException { Payment = new Card(80, "4242"), Detail = 17, Limit = (5, "EUR"), First = new TimeoutException("Slow") });

        (copy.Payment, copy.Detail, copy.Limit).ShouldBe((new Card(80, "4242"), 17, (5, "EUR")));
        copy.First.ShouldBeOfType<TimeoutException>().Message.ShouldBe("Slow");
    }

    [Fact]
    public void A_derived_aggregate_keeps_all_its_inner_exceptions()
    {
        var error = new BatchException([.. Enumerable.Range(0, 30).Select(number => new IOException($"{number}"))]);

        var copy = CopyWhole(error);

        (copy.InnerExceptions.Count, copy.Message).ShouldBe((30, error.Message));
    }

    [Fact]
    public void Common_exceptions_of_the_platform_lose_nothing()
    {
        CopyWhole(new HttpRequestException("Refused", new SocketException((int)SocketError.ConnectionRefused), HttpStatusCode.BadGateway));
        CopyWhole(new TaskCanceledException("Timeout", new TimeoutException(), new CancellationToken(canceled: true)));
        CopyWhole(new ArgumentOutOfRangeException("amount", 17, "Too much")).ActualValue.ShouldBe(17);
        CopyWhole(new FileNotFoundException("Missing", "a.txt"));
        CopyWhole(new ObjectDisposedException("bank"));
        CopyWhole(Should.Throw<JsonException>(() => JsonSerializer.Deserialize<Card>("{")));
        CopyWhole(new AgentNetException("declined", "No."));
        CopyWhole(new PermanentTaskException("declined", "No.", new SubTaskException("a", "work", new TaskEnded { State = TaskState.Failed })));
    }

    [Fact]
    public void What_cannot_be_stored_is_named()
    {
        LossOf(new BankException { Detail = new MemoryStream() }).ShouldBe("BankException.Detail is not stored.");
        LossOf(new BankException { Detail = new string('x', 20_000) }).ShouldBe("BankException.Detail is not stored.");
        LossOf(new IOException("", new BankException { Detail = new Box<Payment>(new Card(1, "")) }))
            .ShouldBe("BankException.Detail.Value has the type Card, and comes back as Payment.");
        LossOf(new IOException { Data = { ["type"] = typeof(int) } }).ShouldBe("IOException.Data[] is not stored.");
        ExceptionCopy.FindLoss(new StoredException { Inner = { new StoredException { Type = "Shop.GoneException, Shop" } } })
            .ShouldBe("its inner exception Shop.GoneException, Shop cannot be created.");
    }

    [Fact]
    public void Exceptions_without_an_end_are_cut_and_can_be_read()
    {
        var circle = new BankException();
        circle.First = circle;
        circle.Data["self"] = circle;

        LossOf(circle).ShouldNotBeNull();
        LossOf(Enumerable.Range(0, 500).Aggregate(new IOException(), (inner, _) => new IOException("", inner))).ShouldStartWith("it has more inner exceptions");
    }

    private static StoredException Store(Exception error) => StoredException.Parser.ParseFrom(ExceptionCopy.Write(error).ToByteArray());

    private static string? LossOf(Exception error)
    {
        ExceptionCopy.TryRead(Store(error)).ShouldNotBeNull();
        return ExceptionCopy.FindLoss(Store(error));
    }

    private static T CopyWhole<T>(T error)
        where T : Exception
    {
        LossOf(error).ShouldBeNull();
        return ExceptionCopy.TryRead(Store(error)).ShouldBeAssignableTo<T>()!;
    }

    internal sealed class BankException() : Exception("Declined")
    {
        public Payment? Payment { get; init; }

        public object? Detail { get; init; }

        public (int Amount, string Currency) Limit { get; init; }

        public Exception? First { get; set; }
    }

    private sealed class BatchException(Exception[] inner) : AggregateException("Some have failed.", inner);
}
