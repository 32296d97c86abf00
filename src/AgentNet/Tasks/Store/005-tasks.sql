-- Ended tasks. In SQLite, INTEGER PRIMARY KEY stores the rows in the order of their numbers.
CREATE TABLE IF NOT EXISTS tasks(
    number INTEGER PRIMARY KEY,
    id TEXT NOT NULL,
    state INTEGER NOT NULL,
    capability TEXT NOT NULL,
    agent TEXT NOT NULL,
    batch_id TEXT NOT NULL,
    parent_id TEXT NOT NULL,
    labels TEXT NOT NULL,
    submitted_at INTEGER NOT NULL,
    ended_at INTEGER NOT NULL,
    info BLOB NOT NULL);
CREATE UNIQUE INDEX IF NOT EXISTS tasks_id ON tasks(id);
CREATE INDEX IF NOT EXISTS tasks_batch_id ON tasks(batch_id) WHERE batch_id <> '';
CREATE INDEX IF NOT EXISTS tasks_parent_id ON tasks(parent_id) WHERE parent_id <> '';
CREATE INDEX IF NOT EXISTS tasks_not_completed ON tasks(number) WHERE state <> 4;
