/** Tables for logs in PostgreSQL. Any number of clusters may share them. */
export const SCHEMA = `
CREATE TABLE IF NOT EXISTS confman_log (
  name text COLLATE "C" PRIMARY KEY,
  log text COLLATE "C" NOT NULL,
  identity json NOT NULL
);
CREATE TABLE IF NOT EXISTS confman_record (
  log text COLLATE "C",
  first bigint,
  last bigint NOT NULL,
  term bigint NOT NULL,
  writer text NOT NULL,
  body bytea NOT NULL,
  PRIMARY KEY (log, first),
  CHECK (last >= first)
);
CREATE TABLE IF NOT EXISTS confman_snapshot (
  log text COLLATE "C",
  id text COLLATE "C",
  index bigint NOT NULL,
  card json NOT NULL,
  made timestamptz NOT NULL,
  PRIMARY KEY (log, id)
);
CREATE TABLE IF NOT EXISTS confman_snapshot_part (
  log text COLLATE "C",
  id text COLLATE "C",
  part int,
  made timestamptz NOT NULL,
  body bytea NOT NULL,
  PRIMARY KEY (log, id, part)
);
ALTER TABLE confman_snapshot_part ALTER body SET STORAGE EXTERNAL;
CREATE TABLE IF NOT EXISTS confman_node (
  log text COLLATE "C",
  name text COLLATE "C",
  card json NOT NULL,
  seen timestamptz NOT NULL,
  PRIMARY KEY (log, name)
);
`;

/** Begins a log with its first record, unless a log of this name exists. */
export const CREATE = `
WITH made AS (
  INSERT INTO confman_log (name, log, identity) VALUES ($1, $2, $3) ON CONFLICT (name) DO NOTHING RETURNING log
)
INSERT INTO confman_record (log, first, last, term, writer, body)
SELECT log, $4::bigint, $4::bigint, $5::bigint, '', $6::bytea FROM made RETURNING first`;

/** Writer of the record that ends a replaced log. No node can have this name. */
export const SEAL_WRITER = '(replaced)';

/** A log that has lost its name stays in `confman_log` as `NAME/ID` until its data is deleted. No cluster name has a slash. */
const FORMER_NAME = "$1::text || '/' || $2::text";

/**
 * Ends the log $2 with a seal, and gives its name to the log $3. Returns no row if the name has another log, or an append came first.
 *
 * The seal is a record that cannot be decoded, and that covers all further indexes. So nothing can be appended after it, and a program that
 * does not know it stops there, instead of taking the end of the log for a loss.
 */
export const REPLACE = `
WITH named AS (
  SELECT log, identity FROM confman_log WHERE name = $1 AND log = $2 FOR UPDATE
), sealed AS (
  INSERT INTO confman_record (log, first, last, term, writer, body)
  SELECT log, coalesce((SELECT last FROM confman_record WHERE log = $2 ORDER BY first DESC LIMIT 1), 0) + 1,
         ${2 ** 52}, 0, '${SEAL_WRITER}', '' FROM named
  ON CONFLICT (log, first) DO NOTHING RETURNING log
), kept AS (
  INSERT INTO confman_log (name, log, identity) SELECT ${FORMER_NAME}, log, identity FROM named JOIN sealed USING (log)
), made AS (
  UPDATE confman_log SET log = $3, identity = $4 WHERE name = $1 AND log IN (SELECT log FROM sealed) RETURNING log
)
INSERT INTO confman_record (log, first, last, term, writer, body)
SELECT log, $5::bigint, $5::bigint, $6::bigint, '', $7::bytea FROM made RETURNING first`;

/** Takes its name from the log $2. It inserts no record, because the role may not after a move. */
export const UNNAME = `UPDATE confman_log SET name = ${FORMER_NAME} WHERE name = $1 AND log = $2 RETURNING log`;

export const FORMER_LOGS = "SELECT name, log FROM confman_log WHERE starts_with(name, $1::text || '/')";

/** Each is repeated until it returns no row, so that no transaction takes long. The end of the log goes last, because it may be a seal. */
export const DELETE_DATA = [
  'DELETE FROM confman_snapshot WHERE log = $1 RETURNING 1',
  `DELETE FROM confman_snapshot_part WHERE log = $1 AND (id, part) IN (
     SELECT id, part FROM confman_snapshot_part WHERE log = $1 LIMIT 50) RETURNING 1`,
  `DELETE FROM confman_record WHERE log = $1 AND first IN (
     SELECT first FROM confman_record WHERE log = $1 ORDER BY first LIMIT 500) RETURNING 1`,
  "DELETE FROM confman_node WHERE log IN ($1::text, $1::text || '/lost') RETURNING 1",
];

export const DELETE_NAME = 'DELETE FROM confman_log WHERE name = $1';

export const IDENTITY = 'SELECT log, identity FROM confman_log WHERE name = $1';

export const NAMES = "SELECT name FROM confman_log WHERE strpos(name, '/') = 0 ORDER BY name";

/** For probes. A backend that waits for a lock would outlive its probe, and each further probe would add one. */
export const LOG_IDS = "SET LOCAL lock_timeout = '100ms'; SELECT name, log FROM confman_log";

export const PROBE = `
SELECT pg_is_in_recovery() AS standby, extract(epoch FROM pg_postmaster_start_time())::text AS instance,
       current_setting('synchronous_standby_names') AS standbys, to_regclass('confman_log') IS NOT NULL AS has_tables,
       current_setting('transaction_read_only') = 'off' AND has_any_column_privilege(to_regclass('confman_record'), 'INSERT') AS writable`;

export const SYSTEM = `
SELECT system_identifier::text AS fact, extract(epoch FROM pg_postmaster_start_time())::text AS instance FROM pg_control_system()`;

/** The name of a WAL segment begins with the timeline. */
export const WAL_SEGMENT = `
SELECT pg_walfile_name(pg_current_wal_lsn()) AS fact, extract(epoch FROM pg_postmaster_start_time())::text AS instance`;

/** Finds a slow statement of any node. A role sees its own sessions without privileges. A pooler hides which of them is this node's. */
export const SLOW_STATEMENT = `
SELECT coalesce(wait_event_type || ' ' || wait_event, 'none') AS event,
       coalesce(extract(epoch FROM now() - query_start) * 1000, 0)::float8 AS ms
  FROM pg_stat_activity
 WHERE usename = session_user AND datname = current_database() AND application_name = current_setting('application_name')
   AND pid <> pg_backend_pid() AND state IN ('active', 'disabled') AND wait_event_type IS DISTINCT FROM 'Client'
   AND coalesce(query_start < now() - interval '0.5 s', true)
 ORDER BY wait_event IS DISTINCT FROM 'SyncRep', query_start LIMIT 1`;

/** Makes this commit wait for the standby, and warn if the wait is cancelled, whatever the settings of the session are. */
const DURABLE_COMMIT = `set_config('client_min_messages', 'warning', true) AS messages,
       CASE WHEN current_setting('synchronous_commit') IN ('off', 'local') THEN set_config('synchronous_commit', 'on', true) END AS forced`;

/**
 * Reads the last record. If commits wait for a standby, this statement waits as well. A primary that has lost its standbys therefore gives
 * no answer, where a plain SELECT would return what it has.
 */
export const HEAD = `
SELECT last, term, writer, pg_is_in_recovery() AS standby, current_setting('synchronous_commit') AS durability,
       current_setting('transaction_read_only') = 'on' AS read_only, has_any_column_privilege('confman_record', 'INSERT') AS may_insert,
       extract(epoch FROM pg_postmaster_start_time())::text AS instance, ${DURABLE_COMMIT},
       CASE WHEN NOT pg_is_in_recovery() AND current_setting('synchronous_standby_names') <> ''
            THEN pg_logical_emit_message(true, 'confman', '') END
  FROM confman_record WHERE log = $1 ORDER BY first DESC LIMIT 1`;

/**
 * Appends a record after the entry $2 of term $3 if that is the last one, and returns a row if it did. A record can only follow a visible
 * one, so commits have the order of indexes and no reader sees a gap.
 */
export const APPEND = `
INSERT INTO confman_record (log, first, last, term, writer, body)
SELECT $1::text, $2::bigint + 1, $4::bigint, $5::bigint, $6::text, $7::bytea
 WHERE (SELECT (h.last, h.term) = ($2::bigint, $3::bigint) FROM confman_record h WHERE h.log = $1 ORDER BY h.first DESC LIMIT 1)
ON CONFLICT (log, first) DO NOTHING RETURNING last, ${DURABLE_COMMIT}`;

/** Reads at most $3 records from the entry $2 on, as many as fit in $4 bytes, but at least one. Measuring a body does not fetch it. */
export const READ = `
SELECT first, last, term, writer, body FROM (
  SELECT *, sum(octet_length(body)) OVER (ORDER BY first) AS bytes FROM (
    SELECT first, last, term, writer, body FROM confman_record
     WHERE log = $1 AND first >= coalesce((SELECT max(first) FROM confman_record WHERE log = $1 AND first <= $2), 0) AND last >= $2
       AND writer <> '${SEAL_WRITER}'
     ORDER BY first LIMIT $3) AS next) AS summed
 WHERE bytes <= $4 OR bytes = octet_length(body) ORDER BY first`;

export const BYTES_AFTER = `
SELECT coalesce(sum(octet_length(body)), 0) AS bytes FROM confman_record WHERE log = $1 AND first > $2`;

/**
 * Removes records that the snapshot $2 covers, a limited number at a time so that no transaction takes long. The statement itself checks
 * that the snapshot exists, because a failover may have lost it. The last record always stays.
 */
export const TRIM = `
DELETE FROM confman_record WHERE log = $1 AND first IN (
  SELECT first FROM confman_record WHERE log = $1 AND last <= (SELECT index FROM confman_snapshot WHERE log = $1 AND id = $2)
     AND first < (SELECT max(first) FROM confman_record WHERE log = $1)
   ORDER BY first LIMIT 500)
RETURNING first`;

export const PUT_PART = `
INSERT INTO confman_snapshot_part (log, id, part, made, body) VALUES ($1, $2, $3, now(), $4)
ON CONFLICT (log, id, part) DO UPDATE SET body = excluded.body`;

export const PART = 'SELECT body FROM confman_snapshot_part WHERE log = $1 AND id = $2 AND part = $3';

/** Adds a snapshot if all its parts exist and the log has its last entry, $3 of term $6. Otherwise it could belong to another history. */
export const PUT_SNAPSHOT = `
INSERT INTO confman_snapshot (log, id, index, card, made)
SELECT $1::text, $2::text, $3::bigint, $4::json, now()
 WHERE (SELECT count(*) FROM confman_snapshot_part WHERE log = $1 AND id = $2) = $5::bigint
   AND (SELECT r.last >= $3::bigint AND r.term = $6::bigint FROM confman_record r
         WHERE r.log = $1 AND r.first <= $3::bigint ORDER BY r.first DESC LIMIT 1)
RETURNING id`;

/** Adds the first snapshot, $3 of term $6, and the record after it. The key of that record lets only one of two runs do so. */
export const FINISH = `
WITH appended AS (
  INSERT INTO confman_record (log, first, last, term, writer, body)
  SELECT $1::text, $3::bigint + 1, $7::bigint, $8::bigint, '', $9::bytea
   WHERE (SELECT count(*) FROM confman_snapshot_part WHERE log = $1 AND id = $2) = $5::bigint
     AND (SELECT (h.last, h.term) = ($3::bigint, $6::bigint) FROM confman_record h WHERE h.log = $1 ORDER BY h.first DESC LIMIT 1)
  ON CONFLICT (log, first) DO NOTHING RETURNING log
)
INSERT INTO confman_snapshot (log, id, index, card, made)
SELECT log, $2::text, $3::bigint, $4::json, now() FROM appended RETURNING id`;

export const SNAPSHOTS = `
SELECT card, (extract(epoch FROM now() - made) * 1000)::float8 AS age FROM confman_snapshot WHERE log = $1 ORDER BY index, id`;

export const DROP_SNAPSHOT = 'DELETE FROM confman_snapshot WHERE log = $1 AND id = $2';

/** Removes the parts of a dropped snapshot, and those of an upload that is a day old, or whose index (in its id) the log has left behind. */
export const DROP_PARTS = `
DELETE FROM confman_snapshot_part p
 WHERE log = $1 AND NOT EXISTS (SELECT 1 FROM confman_snapshot s WHERE s.log = p.log AND s.id = p.id)
   AND (id = $2 OR made < now() - interval '1 day'
        OR substring(id FROM '^[0-9]+-([0-9]+)-')::bigint + 1 < (SELECT min(first) FROM confman_record WHERE log = $1))`;

export const FACTS = `
SELECT split_part(current_setting('server_version'), ' ', 1) AS version, current_setting('synchronous_standby_names') <> '' AS replicated,
       (SELECT min(first) FROM confman_record WHERE log = $1) AS from, (SELECT max(index) FROM confman_snapshot WHERE log = $1) AS snapshot,
       pg_is_in_recovery() AS standby, extract(epoch FROM pg_postmaster_start_time())::text AS instance`;

export const ANNOUNCE = `
INSERT INTO confman_node (log, name, card, seen) VALUES ($1, $2, $3, now())
ON CONFLICT (log, name) DO UPDATE SET card = excluded.card, seen = excluded.seen`;

export const NODES = `
SELECT card, (extract(epoch FROM now() - seen) * 1000)::float8 AS age FROM confman_node WHERE log = $1 ORDER BY name`;

export const FORGET = 'DELETE FROM confman_node WHERE log = $1 AND name = $2';

export const FORGET_MISSING = "DELETE FROM confman_node WHERE log = $1 AND card->>'node' = $2";
