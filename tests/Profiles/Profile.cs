namespace AgentNet.Tests.Profiles;

/// <summary>A feature that is switched on under tests of other features. The variable AGENTNET_PROFILE lists them, see README.md in this folder.</summary>
[Flags]
internal enum Profile
{
    None = 0,

    /// <summary>Each test works for a tenant.</summary>
    Tenant = 1,

    /// <summary>A part of <see cref="Tenant"/>: on a node that tests share, another tenant has run the same test before, with the same names.</summary>
    SecondTenant = 2,

    /// <summary>Nodes encrypt, and a node that stops searches its store for plain text.</summary>
    Sealed = 4,

    /// <summary>Limits are small, and ended tasks are deleted after seconds.</summary>
    Tight = 8,

    /// <summary>Each store is a schema on the server that the variables PGHOST, PGPORT, PGUSER and PGPASSWORD name.</summary>
    Postgres = 16,

    /// <summary>Each store has three replicas.</summary>
    Replicated = 32,

    /// <summary>Nodes have the oldest defaults instead of the newest, see <see cref="TestDefaults"/>.</summary>
    Oldest = 64,

    /// <summary>A <see cref="ManagedDatabase"/>. It needs <see cref="Postgres"/>.</summary>
    Managed = 128,
}
