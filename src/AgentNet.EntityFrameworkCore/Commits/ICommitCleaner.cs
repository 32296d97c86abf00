namespace AgentNet.EntityFrameworkCore;

/// <summary>The cleaner of any type of context.</summary>
internal interface ICommitCleaner
{
    bool Serves(DbContext db);
}
