-- What the registry stores about agents.
CREATE TABLE IF NOT EXISTS descriptors(hash TEXT PRIMARY KEY, content BLOB NOT NULL);
