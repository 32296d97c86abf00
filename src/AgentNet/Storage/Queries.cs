using System.Data.Common;
using System.Runtime.CompilerServices;
using LinqToDB.Data;

namespace AgentNet.Storage;

/// <summary>
/// Runs a <see cref="Statement"/> on a connection: <c>db.ReadValueAsync&lt;long&gt;($"SELECT number FROM tasks WHERE id = {id}", cancellationToken)</c>.
/// Stores use these methods or LINQ. The methods of linq2db that take SQL would also accept an interpolated string, and put its values into the text.
/// </summary>
internal static class Queries
{
    /// <summary>Returns the first column of the first row, or the default value if there is no row.</summary>
    public static Task<T> ReadValueAsync<T>(
        this DataConnection db, [InterpolatedStringHandlerArgument(nameof(db))] Statement query, CancellationToken cancellationToken) =>
        db.ExecuteAsync<T>(query.Sql, cancellationToken, ParametersOf(query));

    /// <inheritdoc cref="ReadValueAsync"/>
    public static T ReadValue<T>(this DataConnection db, [InterpolatedStringHandlerArgument(nameof(db))] Statement query) =>
        db.Execute<T>(query.Sql, ParametersOf(query));

    /// <summary>Returns all rows, as values of one column or as objects whose properties name their columns.</summary>
    public static Task<List<T>> ReadListAsync<T>(
        this DataConnection db, [InterpolatedStringHandlerArgument(nameof(db))] Statement query, CancellationToken cancellationToken) =>
        db.QueryToListAsync<T>(query.Sql, cancellationToken, ParametersOf(query));

    /// <summary>Returns all rows, as a function reads them.</summary>
    public static List<T> ReadList<T>(this DataConnection db, Func<DbDataReader, T> read, [InterpolatedStringHandlerArgument(nameof(db))] Statement query) =>
        [.. db.Query(read, query.Sql, ParametersOf(query))];

    /// <summary>Returns all rows of a query whose text differs each time, such as one with a list of ids.</summary>
    public static Task<List<T>> ReadRowsAsync<T>(this DataConnection db, Statement query, Func<DbDataReader, T> read) =>
        db.QueryToListAsync(read, query.Sql, ParametersOf(query));

    /// <summary>Does the same on a connection of its own.</summary>
    public static Task<List<T>> ReadRowsAsync<T>(this Database database, Statement query, Func<DbDataReader, T> read) =>
        database.ReadAsync(db => db.ReadRowsAsync(query, read));

    /// <summary>Runs a statement that creates or restores a store. Other writes use <see cref="Database.WriteAsync"/>, which replicates them.</summary>
    public static void Run(this DataConnection db, [InterpolatedStringHandlerArgument(nameof(db))] Statement statement) =>
        db.Execute(statement.Sql, ParametersOf(statement));

    private static DataParameter[] ParametersOf(Statement statement) =>
        [.. statement.Parameters.Select(parameter => new DataParameter(parameter.Name, parameter.Value))];
}
