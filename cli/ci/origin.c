/* Maps the environment variables of each CI system to the origin of a submission.
 * SPDX-License-Identifier: Apache-2.0 */
#include "origin.h"

#include "base/guard.h"
#include "base/str.h"
#include "teamcity.h"

#include <string.h>

enum { NAME_ROOM = 64, SHA1_DIGITS = 40, SHA256_DIGITS = 64 };

/* Each item has a list of templates separated by |. The first template whose names all have a
 * value is used. {NAME} is an environment variable and [name] a TeamCity parameter. */
static const struct system {
    const char *mark; /* a variable unique to this system; NULL matches any */
    const char *forms[ORIGIN_ITEMS];
} systems[] = {
    {"GITHUB_ACTIONS",
     {[ORIGIN_REPOSITORY] = "{GITHUB_SERVER_URL}/{GITHUB_REPOSITORY}",
      [ORIGIN_BRANCH] = "{GITHUB_REF}",
      [ORIGIN_COMMIT] = "{GITHUB_SHA}",
      [ORIGIN_BUILD] = "{GITHUB_SERVER_URL}/{GITHUB_REPOSITORY}/actions/runs/{GITHUB_RUN_ID}"}},
    {"GITLAB_CI",
     {[ORIGIN_REPOSITORY] = "{CI_PROJECT_URL}|{CI_REPOSITORY_URL}",
      [ORIGIN_BRANCH] = ("{CI_MERGE_REQUEST_REF_PATH}|refs/tags/{CI_COMMIT_TAG}|"
                         "refs/heads/{CI_COMMIT_BRANCH}|refs/heads/{CI_COMMIT_REF_NAME}"),
      [ORIGIN_COMMIT] = "{CI_COMMIT_SHA}",
      [ORIGIN_BUILD] = "{CI_PIPELINE_URL}|{CI_JOB_URL}"}},
    {"TF_BUILD",
     {[ORIGIN_REPOSITORY] = "{BUILD_REPOSITORY_URI}",
      [ORIGIN_BRANCH] = "{BUILD_SOURCEBRANCH}",
      [ORIGIN_COMMIT] = "{BUILD_SOURCEVERSION}",
      [ORIGIN_BUILD] =
          ("{SYSTEM_COLLECTIONURI}/{SYSTEM_TEAMPROJECTID}/_build/results?buildId={BUILD_BUILDID}|"
           "{SYSTEM_COLLECTIONURI}/{SYSTEM_TEAMPROJECT}/_build/results?buildId={BUILD_BUILDID}")}},
    {"TEAMCITY_VERSION",
     {[ORIGIN_REPOSITORY] = "[vcsroot.url]|{GIT_URL}",
      [ORIGIN_BRANCH] = "[teamcity.build.vcs.branch.*]|[teamcity.build.branch]|{GIT_BRANCH}",
      [ORIGIN_COMMIT] = "{BUILD_VCS_NUMBER}|{GIT_COMMIT}",
      [ORIGIN_BUILD] =
          "{BUILD_URL}|[teamcity.serverUrl]/viewLog.html?buildId=[teamcity.build.id]"}},
    {"JENKINS_HOME",
     {[ORIGIN_REPOSITORY] = "{GIT_URL}|{SVN_URL}",
      [ORIGIN_BRANCH] = "refs/tags/{TAG_NAME}|refs/heads/{BRANCH_NAME}|{GIT_BRANCH}",
      [ORIGIN_COMMIT] = "{GIT_COMMIT}|{SVN_REVISION}",
      [ORIGIN_BUILD] = "{BUILD_URL}"}},
    {"CI_SYSTEM_NAME", /* Woodpecker; CI_COMMIT_BRANCH is a pull request's target */
     {[ORIGIN_REPOSITORY] = "{CI_REPO_URL}|{CI_REPO_CLONE_URL}",
      [ORIGIN_BRANCH] = ("{CI_COMMIT_REF}|refs/tags/{CI_COMMIT_TAG}|"
                         "refs/pull/{CI_COMMIT_PULL_REQUEST}/head|refs/heads/{CI_COMMIT_BRANCH}"),
      [ORIGIN_COMMIT] = "{CI_COMMIT_SHA}",
      [ORIGIN_BUILD] = "{CI_PIPELINE_URL}"}},
    {NULL,
     {[ORIGIN_REPOSITORY] = "{GIT_URL}",
      [ORIGIN_BRANCH] = "{GIT_BRANCH}",
      [ORIGIN_COMMIT] = "{GIT_COMMIT}",
      [ORIGIN_BUILD] = "{BUILD_URL}"}}};

struct source {
    char *(*variable)(const char *name);
    struct teamcity teamcity;
};

const char *origin_field(enum origin_item line)
{
    static const char *const names[ORIGIN_ITEMS] = {
        [ORIGIN_REPOSITORY] = "Origin.RepositoryData.Url",
        [ORIGIN_BRANCH] = "Origin.RepositoryData.BranchName",
        [ORIGIN_COMMIT] = "Origin.RepositoryData.CommitId",
        [ORIGIN_KIND] = "Origin.RepositoryData.SourceControlManagementType",
        [ORIGIN_BUILD] = "Origin.BuildData.Url"};
    return names[line];
}

static void cut(char *from, const char *to)
{
    memmove(from, to, strlen(to) + 1);
}

/* --- templates -------------------------------------------------------------------------------- */

/* Looks up the bracketed name at 'at', which is 'n' bytes long including the brackets. */
static bool value_of(const struct source *s, const char *at, size_t n, char out[ORIGIN_TEXT])
{
    char name[NAME_ROOM];
    if (cs_strf(name, sizeof(name), NULL, "%.*s", (int)n - 2, at + 1) != CS_OK)
        return false;
    if (*at == '[')
        return teamcity_get(&s->teamcity, name, out, ORIGIN_TEXT) && strcmp(out, "<default>") != 0;
    const char *value = s->variable(name);
    return value != NULL && *value != '\0' && cs_strf(out, ORIGIN_TEXT, NULL, "%s", value) == CS_OK;
}

/* Expands one template, up to | or the end of the string. */
static bool expand_template(const struct source *s, const char *form, char out[ORIGIN_TEXT])
{
    char piece[ORIGIN_TEXT];
    size_t len = 0;
    for (const char *at = form; *at != '\0' && *at != '|';) {
        const bool named = *at == '{' || *at == '[';
        const size_t n = named ? strcspn(at, "}]") + 1 : strcspn(at, "{[|");
        if (named ? !value_of(s, at, n, piece)
                  : cs_strf(piece, sizeof(piece), NULL, "%.*s", (int)n, at) != CS_OK)
            return false;
        if (len > 0 && out[len - 1] == '/' && piece[0] == '/') /* a server URL may end in a slash */
            len--;
        if (cs_strf(out + len, ORIGIN_TEXT - len, NULL, "%s", piece) != CS_OK)
            return false;
        len += strlen(piece);
        at += n;
    }
    return cs_utf8_valid(out, len);
}

static void first_of(const struct source *s, const char *forms, char out[ORIGIN_TEXT])
{
    for (const char *form = forms; form != NULL;) {
        if (expand_template(s, form, out))
            return;
        form = strchr(form, '|');
        form = form == NULL ? NULL : form + 1;
    }
    out[0] = '\0';
}

/* --- normalizing values ----------------------------------------------------------------------- */

void origin_hide_credentials(char *url, bool name_stays)
{
    char *scheme = strstr(url, "://");
    char *host = scheme == NULL ? url : scheme + 3;
    const char *last = strrchr(host, '@');
    if (last == NULL || !CS_GUARD("cli-origin-credentials"))
        return;
    const size_t n = strcspn(host, "/");
    const char *colon = memchr(host, ':', (size_t)(last - host));
    /* Passwords are not always escaped, so anything but a port after the colon starts a
     * password. */
    const bool no_port = colon != NULL && colon < host + n && *host != '[' &&
                         colon + 1 + strspn(colon + 1, "0123456789") != host + n;
    const bool named = memchr(host, '@', n) != NULL;
    /* git@example.com:hello.git is an SSH address and contains no secret. */
    const bool harmless = colon == NULL && (name_stays || scheme == NULL);
    if ((named || no_port) && !harmless)
        cut(host, last + 1);
}

static void shorten_branch(char *name)
{
    static const char *const before[] = {"refs/heads/", "refs/remotes/origin/", "origin/"};
    for (size_t i = 0; i < sizeof(before) / sizeof(before[0]); i++) {
        if (cs_str_starts(name, before[i]) && !cs_str_starts(name + strlen(before[i]), "refs/")) {
            cut(name, name + strlen(before[i]));
            return;
        }
    }
}

static bool is_of_git(const char *commit)
{
    const size_t n = strlen(commit);
    return (n == SHA1_DIGITS || n == SHA256_DIGITS) &&
           strspn(commit, "0123456789abcdefABCDEF") == n;
}

static const struct system *system_of(char *(*variable)(const char *name))
{
    const struct system *s = systems;
    for (; s->mark != NULL; s++) {
        const char *value = variable(s->mark);
        if (value != NULL && *value != '\0')
            break;
    }
    return s;
}

void origin_find(char *(*variable)(const char *name), struct origin *out)
{
    struct source s = {.variable = variable};
    const struct system *system = system_of(variable);
    char *repository = out->line[ORIGIN_REPOSITORY];
    teamcity_init(&s.teamcity, variable("TEAMCITY_BUILD_PROPERTIES_FILE"));
    for (size_t i = 0; i < ORIGIN_ITEMS; i++)
        first_of(&s, system->forms[i], out->line[i]);
    teamcity_done(&s.teamcity);
    origin_hide_credentials(repository, false);
    repository[strcspn(repository, "?#")] = '\0'; /* may hold ?private_token= */
    origin_hide_credentials(out->line[ORIGIN_BUILD], false);
    shorten_branch(out->line[ORIGIN_BRANCH]);
    if (is_of_git(out->line[ORIGIN_COMMIT]))
        memcpy(out->line[ORIGIN_KIND], "git", sizeof("git"));
}
