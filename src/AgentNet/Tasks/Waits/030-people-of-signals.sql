-- What forgetting needs to find the signals of a person: whose work has sent a signal, and which task it has woken.
ALTER TABLE signals ADD COLUMN sender TEXT NOT NULL DEFAULT '';
ALTER TABLE signals ADD COLUMN woken_task TEXT NOT NULL DEFAULT '';
