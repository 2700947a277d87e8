-- Finds requests by the digests of their files. This migration can be run again after an interruption. Without it, files cannot be
-- verified, and the request list's SHA-256 filter finds only submitted artifacts.

-- The gateway writes and reads this table. All of it can be rebuilt from the artifact store and the audit log.
CREATE TABLE IF NOT EXISTS request_digests (
  organization CHAR(36) CHARACTER SET ascii NOT NULL,
  digest       BINARY(32) NOT NULL,
  kind         TINYINT UNSIGNED NOT NULL,              -- enum digest_kind in gateway/storage/digest_queries.h
  at_ms        BIGINT NOT NULL,                        -- requests.submitted_at_ms
  request      CHAR(36) CHARACTER SET ascii NOT NULL,
  PRIMARY KEY (organization, digest, kind, at_ms, request)
) ENGINE=InnoDB;

-- The request's progress in that table (enum digest_stage). Existing rows get 0 and later rows get 1, so that the gateway can index new
-- requests before the backlog. Setting the column to 0 makes the gateway index a request again.
ALTER TABLE requests ADD COLUMN IF NOT EXISTS digest_stage TINYINT UNSIGNED NOT NULL DEFAULT 0, ALGORITHM=INSTANT;
ALTER TABLE requests ALTER COLUMN digest_stage SET DEFAULT 1, ALGORITHM=INSTANT;

-- A hash request has no artifact_sha256, so the gateway never reads or updates its row. The new index replaces by_artifact, which is a
-- prefix of by_file, so storing a request updates as many indexes as before.
ALTER TABLE requests
  DROP KEY IF EXISTS by_artifact,
  ADD KEY IF NOT EXISTS by_digest_stage (digest_stage, artifact_sha256, request_id),
  ALGORITHM=INPLACE, LOCK=NONE;
