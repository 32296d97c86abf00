-- Sleeping tasks that wait for a correction of their code.
ALTER TABLE tasks ADD COLUMN is_held INTEGER NOT NULL DEFAULT 0;
CREATE INDEX IF NOT EXISTS tasks_held ON tasks(number) WHERE is_held <> 0;
