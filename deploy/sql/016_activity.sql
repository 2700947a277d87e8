-- Adds the activity that no other table holds: sign-ins, account changes, decisions and downloads. It can be run again after an
-- interruption. Without it, gateways record none of these, and everything else works as before.

-- g: one row for each entry. Rows are never deleted. 'client' is personal data, and is cleared when its user is erased.
CREATE TABLE IF NOT EXISTS activity (
  event_id        CHAR(36) CHARACTER SET ascii NOT NULL PRIMARY KEY,
  organization_id CHAR(36) CHARACTER SET ascii NOT NULL,     -- empty: failed sign-ins that match no account
  at_ms           BIGINT NOT NULL,
  last_at_ms      BIGINT NOT NULL,
  occurrences     BIGINT UNSIGNED NOT NULL,
  type            TINYINT UNSIGNED NOT NULL,                 -- enum cs_activity_type
  action          VARCHAR(40) CHARACTER SET ascii NOT NULL,
  detail          VARCHAR(100) CHARACTER SET ascii NOT NULL,
  subject_id      CHAR(36) CHARACTER SET ascii NOT NULL,
  actor_id        CHAR(36) CHARACTER SET ascii NOT NULL,
  credential      VARCHAR(36) CHARACTER SET ascii NOT NULL,  -- 'session', the id of an API token, or empty
  client          VARCHAR(64) CHARACTER SET ascii NOT NULL,  -- the IP address of the first occurrence
  policy_id       CHAR(36) CHARACTER SET ascii NOT NULL,     -- set if the subject is a request
  certificate_id  CHAR(36) CHARACTER SET ascii NOT NULL,
  quota_id        CHAR(36) CHARACTER SET ascii NULL,         -- the flood limit that this row counts against
  quota_slot      INT NULL,
  series_id       CHAR(36) CHARACTER SET ascii NULL,         -- equal for equal actions in one window
  pending         BLOB NULL,                                 -- the event, signed by a gateway, until Kafka has it
  publish_at_ms   BIGINT NULL,                               -- NULL once Kafka has the event
  UNIQUE KEY by_quota (quota_id, quota_slot),
  KEY by_time (organization_id, at_ms, event_id),
  KEY by_subject (subject_id, at_ms, event_id),
  KEY by_actor (actor_id, at_ms, event_id),
  KEY by_action (subject_id, action, last_at_ms),
  KEY by_policy (policy_id, at_ms, event_id),
  KEY by_certificate (certificate_id, at_ms, event_id),
  KEY by_due (publish_at_ms)
) ENGINE=InnoDB;

-- g: how far each partition of cs.events was copied into 'activity'. Emptying this table makes the gateways read the topic again.
CREATE TABLE IF NOT EXISTS activity_offsets (
  partition_no INT NOT NULL PRIMARY KEY,
  next_offset  BIGINT NOT NULL
) ENGINE=InnoDB;
