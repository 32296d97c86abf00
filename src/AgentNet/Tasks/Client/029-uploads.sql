-- The bytes that people have uploaded, for each cap and period. The owner has only a hash of the person.
CREATE TABLE IF NOT EXISTS uploads(
    cap TEXT NOT NULL,
    owner TEXT NOT NULL,
    ends_at INTEGER NOT NULL,
    bytes INTEGER NOT NULL,
    PRIMARY KEY (cap, owner, ends_at));
