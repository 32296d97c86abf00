-- A query uses this index only if it repeats the condition.
CREATE INDEX IF NOT EXISTS tasks_conversation ON tasks(agent) WHERE agent LIKE '%@%';
