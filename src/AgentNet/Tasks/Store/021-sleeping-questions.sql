-- The inbox finds the questions of sleeping trees without reading all sleeping tasks.
CREATE INDEX IF NOT EXISTS tasks_questions ON tasks(number) WHERE wake_at <> 0 AND capability = 'ask-person';
