-- The dashboard's totals and the index for text search. The gateway derives all of it from the table 'requests'. Without this
-- migration, the dashboard has no charts and text search is refused. It is safe to run twice.
-- An hour is a number of hours since 1970, UTC.

-- The requests that finished in one hour (span 1) or one day (span 24), for each certificate and signing policy.
-- Span 0 is one day of all policies together, with an empty policy_id.
CREATE TABLE IF NOT EXISTS request_totals (
  organization_id CHAR(36) CHARACTER SET ascii NOT NULL,
  span            TINYINT UNSIGNED NOT NULL,
  first_hour      INT NOT NULL,
  certificate_id  VARBINARY(36) NOT NULL,
  policy_id       VARBINARY(36) NOT NULL,
  completed       BIGINT NOT NULL,
  failed          BIGINT NOT NULL,
  denied          BIGINT NOT NULL,
  canceled        BIGINT NOT NULL,                     -- includes expired requests
  approved_0      BIGINT NOT NULL,                     -- approved requests by time to approval; see gateway/core/request_totals.h
  approved_1      BIGINT NOT NULL,
  approved_2      BIGINT NOT NULL,
  approved_3      BIGINT NOT NULL,
  approved_4      BIGINT NOT NULL,
  approval_ms     BIGINT NOT NULL,                     -- the sum of their times to approval
  PRIMARY KEY (organization_id, span, first_hour, certificate_id, policy_id)
) ENGINE=InnoDB;

-- How many of the requests that finished in an hour are indexed, and which was the last.
CREATE TABLE IF NOT EXISTS indexed_hours (
  organization_id CHAR(36) CHARACTER SET ascii NOT NULL,
  hour            INT NOT NULL,
  requests        BIGINT NOT NULL,
  finished_at_ms  BIGINT NOT NULL,
  request_id      CHAR(36) CHARACTER SET ascii NOT NULL,
  PRIMARY KEY (organization_id, hour)
) ENGINE=InnoDB;

-- A source is the file names of an organization (author_id ''), or the descriptions that one user wrote. When that user's key is
-- erased, the gateway deletes everything that came from the source.
CREATE TABLE IF NOT EXISTS search_sources (
  source          INT NOT NULL AUTO_INCREMENT PRIMARY KEY,
  organization_id CHAR(36) CHARACTER SET ascii NOT NULL,
  author_id       CHAR(36) CHARACTER SET ascii NOT NULL,
  key_sha256      VARBINARY(32) NOT NULL,              -- of users_private.person_key
  UNIQUE KEY by_author (organization_id, author_id, key_sha256)
) ENGINE=InnoDB;

-- The file name and description of a request, in lower case.
CREATE TABLE IF NOT EXISTS search_texts (
  organization CHAR(36) CHARACTER SET ascii NOT NULL,
  at_ms        BIGINT NOT NULL,                        -- requests.submitted_at_ms
  request      CHAR(36) CHARACTER SET ascii NOT NULL,
  file_name    BLOB NOT NULL,
  description  BLOB NOT NULL,
  source       INT NOT NULL,                           -- of the description; 0 if there is none
  PRIMARY KEY (organization, at_ms, request),
  KEY by_source (source)
) ENGINE=InnoDB;

-- The hours in which a request with this fragment in its text was submitted.
CREATE TABLE IF NOT EXISTS search_fragments (
  source   INT NOT NULL,
  fragment VARBINARY(6) NOT NULL,
  hour     INT NOT NULL,
  PRIMARY KEY (source, fragment, hour)
) ENGINE=InnoDB;
