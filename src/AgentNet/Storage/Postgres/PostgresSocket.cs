using System.Net.Sockets;
using System.Reflection;
using Npgsql;

namespace AgentNet.Storage.Postgres;

/// <summary>
/// Ends the queries that wait for a silent machine. Npgsql cannot: to cancel a query, it first connects to the same machine. So this reads two of its
/// private members. If a later version lacks them, such queries wait for their timeout.
/// </summary>
internal static class PostgresSocket
{
    private const BindingFlags Private = BindingFlags.Instance | BindingFlags.NonPublic;

    private static readonly PropertyInfo? Connector = typeof(NpgsqlConnection).GetProperty("Connector", Private);
    private static readonly FieldInfo? Field = Connector?.PropertyType.GetField("_socket", Private);

    public static bool IsSupported => Field?.FieldType == typeof(Socket);

    /// <summary>Returns the socket of an open connection.</summary>
    public static Socket? Of(NpgsqlConnection connection) => IsSupported ? (Socket?)Field!.GetValue(Connector!.GetValue(connection)) : null;

    public static void Cut(Socket socket)
    {
        try
        {
            socket.Shutdown(SocketShutdown.Both);
        }
        catch (Exception closed) when (closed is SocketException or ObjectDisposedException)
        {
            // The connection has ended already.
        }
    }
}
