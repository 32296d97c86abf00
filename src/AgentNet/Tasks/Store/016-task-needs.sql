-- Tasks that are kept beyond their retention, because another task needs them.
CREATE TABLE IF NOT EXISTS task_needs(needed TEXT NOT NULL, owner TEXT NOT NULL, ended_at INTEGER NOT NULL);
CREATE INDEX IF NOT EXISTS task_needs_needed ON task_needs(needed);
CREATE INDEX IF NOT EXISTS task_needs_owner ON task_needs(owner);
