namespace AgentNet.Tests.Storage;

internal sealed class PostgresFactAttribute : FactAttribute
{
    public PostgresFactAttribute() => Skip = TestProfile.Has(Profile.Postgres) ? null : "It needs the profile 'postgres', which the gate's step 'store' has.";
}
