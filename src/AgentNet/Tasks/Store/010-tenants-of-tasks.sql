-- Tasks without a tenant need no room in the index.
ALTER TABLE tasks ADD COLUMN tenant TEXT NOT NULL DEFAULT '';
CREATE INDEX IF NOT EXISTS tasks_tenant ON tasks(tenant, number) WHERE tenant <> '';
