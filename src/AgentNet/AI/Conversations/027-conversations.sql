-- One row for each conversation in the journal. The person is their mark, and member_of the end of the name of a team's member.
CREATE TABLE IF NOT EXISTS conversations(
    id TEXT PRIMARY KEY,
    last_at INTEGER NOT NULL,
    pool TEXT NOT NULL,
    tenant TEXT NOT NULL,
    person TEXT NOT NULL,
    member_of TEXT NOT NULL);
CREATE INDEX IF NOT EXISTS conversations_last_at ON conversations(last_at);
CREATE INDEX IF NOT EXISTS conversations_pool ON conversations(pool, id);
CREATE INDEX IF NOT EXISTS conversations_pool_last_at ON conversations(pool, last_at);

-- A query uses these indexes only if it repeats their condition.
CREATE INDEX IF NOT EXISTS conversations_tenant ON conversations(tenant, id) WHERE tenant <> '';
CREATE INDEX IF NOT EXISTS conversations_tenant_last_at ON conversations(tenant, last_at) WHERE tenant <> '';
CREATE INDEX IF NOT EXISTS conversations_person ON conversations(person, id) WHERE person <> '';
CREATE INDEX IF NOT EXISTS conversations_person_last_at ON conversations(person, last_at) WHERE person <> '';
CREATE INDEX IF NOT EXISTS conversations_member_of ON conversations(member_of) WHERE member_of <> '';

-- The entry of the journal up to which the table is complete. It is no setting, since backups of earlier releases have the settings without the table.
CREATE TABLE IF NOT EXISTS conversations_backfill(id INTEGER PRIMARY KEY, entry INTEGER NOT NULL);
