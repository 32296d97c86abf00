-- Tasks without a person need no room in the index. is_hidden marks the questions that their person does not see.
ALTER TABLE tasks ADD COLUMN person TEXT NOT NULL DEFAULT '';
ALTER TABLE tasks ADD COLUMN is_hidden INTEGER NOT NULL DEFAULT 0;
CREATE INDEX IF NOT EXISTS tasks_person ON tasks(person, number) WHERE person <> '';
