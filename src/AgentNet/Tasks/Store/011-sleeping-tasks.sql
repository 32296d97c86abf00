-- Sleeping tasks are stored with the ended ones, and have a time to wake.
ALTER TABLE tasks ADD COLUMN wake_at INTEGER NOT NULL DEFAULT 0;
CREATE INDEX IF NOT EXISTS tasks_wake_at ON tasks(wake_at) WHERE wake_at <> 0;
CREATE INDEX IF NOT EXISTS tasks_asleep ON tasks(number) WHERE wake_at <> 0;
