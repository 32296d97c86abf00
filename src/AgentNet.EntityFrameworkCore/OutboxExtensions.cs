using System.Linq.Expressions;
using AgentNet.Agents;
using AgentNet.EntityFrameworkCore;
using AgentNet.Tasks;

namespace AgentNet;

/// <summary>Adds tasks and signals to the changes of a DbContext. They reach the cluster if and only if those changes are committed.</summary>
public static class OutboxExtensions
{
    /// <summary>Adds a task that starts when the next SaveChanges has committed, and returns its id.</summary>
    /// <param name="input">It is serialized now, so it lacks keys that the database generates later.</param>
    /// <exception cref="AgentNetException">An option is not valid, or the input does not fit a capability of this program.</exception>
    public static string SubmitTask(this DbContext db, string capability, object? input = null, TaskCallOptions? options = null) =>
        OutboxWriter.Of(db).AddTask(db, TaskClient.CreateRequest(capability, input, typeof(object), options));

    /// <summary>Adds the task that a lambda such as <c>(IMailer mailer) => mailer.SendAsync(mail)</c> describes, and returns its id.</summary>
    /// <exception cref="ArgumentException">The lambda is not one call of a capability.</exception>
    public static string SubmitTask<TAgent, TResult>(this DbContext db, Expression<Func<TAgent, TResult>> call, TaskCallOptions? options = null) =>
        OutboxWriter.Of(db).AddTask(db, TaskClient.CreateRequest(TypedCall.Of(call), options));

    /// <summary>Adds the task of a capability that has no result, and returns its id.</summary>
    /// <exception cref="ArgumentException">The lambda is not one call of a capability.</exception>
    public static string SubmitTask<TAgent>(this DbContext db, Expression<Action<TAgent>> call, TaskCallOptions? options = null) =>
        OutboxWriter.Of(db).AddTask(db, TaskClient.CreateRequest(TypedCall.Of(call), options));

    /// <summary>Adds a signal that is sent when the next SaveChanges has committed, and returns its id.</summary>
    /// <param name="name">What has happened, such as "payment".</param>
    /// <param name="key">What it concerns, such as the id of an order.</param>
    /// <param name="id">Sending the same id and content again has no effect. A signal without an id gets one.</param>
    /// <param name="forAll">Whether all tasks get the signal that wait for it, or begin to while it is kept.</param>
    /// <param name="keepFor">From a minute to a year; by default AgentNet:Signals:KeepFor.</param>
    /// <exception cref="AgentNetException">The name, key, id or time is not valid, or the content is too large.</exception>
    public static string SendSignal(
        this DbContext db, string name, string key, object? content = null, string? id = null, bool forAll = false, TimeSpan? keepFor = null) =>
        OutboxWriter.Of(db).AddSignal(db, name, key, content, id, forAll, keepFor);
}
