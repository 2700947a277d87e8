/* Joins the command tables of the individual modules, and groups the commands by task.
 * SPDX-License-Identifier: Apache-2.0 */
#include "commands.h"

#include "base/nearest.h"
#include "base/str.h"

#include <stdio.h>
#include <string.h>

static const struct cli_command *const tables[] = {
    cli_requests, cli_verify,   cli_resign,     cli_compare, cli_convert_script, cli_configuration,
    cli_login,    cli_profiles, cli_people,     cli_config,  cli_policy,         cli_certificates,
    cli_setup,    cli_trust,    cli_freeze,     cli_audit,   cli_doctor,         cli_top,
    cli_events,   cli_keys,     cli_completion, NULL};

const struct command_topic command_topics[] = {
    {"Sign files", "submit", NULL},
    {NULL, "status", NULL},
    {NULL, "wait", NULL},
    {NULL, "download", NULL},
    {NULL, "receipt", NULL},
    {NULL, "sign-hash", NULL},
    {"Review signing requests", "requests", "List and resubmit signing requests"},
    {NULL, "approve", NULL},
    {NULL, "deny", NULL},
    {NULL, "cancel", NULL},
    {"Prepare and check files", "configuration", "Generate and test artifact configurations"},
    {NULL, "convert-script", NULL},
    {NULL, "compare", NULL},
    {NULL, "verify", NULL},
    {"Set up this client", "login", NULL},
    {NULL, "logout", NULL},
    {NULL, "whoami", NULL},
    {NULL, "profiles", "List and delete saved profiles"},
    {NULL, "authenticator", "Manage two-factor authentication"},
    {NULL, "completion", NULL},
    {"Manage an organization", "users", "List and manage users"},
    {NULL, "tokens", "List, create and revoke API tokens"},
    {NULL, "config", "Apply and export the organization's configuration"},
    {NULL, "policy", "Sign changes to signing policies"},
    {NULL, "certificates", "Import PFX files and download CSRs"},
    {"Audit and respond to incidents", "audit", "Search and verify the audit log"},
    {NULL, "freeze", NULL},
    {NULL, "freezes", NULL},
    {NULL, "thaw", NULL},
    {NULL, "resign", NULL},
    {"Operate an installation", "setup", NULL},
    {NULL, "trust", "Manage the trust registry and minimum key policies"},
    {NULL, "keys", "Resume signing after an HSM PIN error"},
    {NULL, "doctor", NULL},
    {NULL, "top", NULL},
    {NULL, "events", "Follow events in Kafka"},
    {NULL, "quarantine", "Inspect and retry rejected Kafka records"},
    {NULL, NULL, NULL}};

static const struct command_topic nested_groups[] = {
    {NULL, "trust administrator", "Add and revoke administrator keys"}, {NULL, NULL, NULL}};

/* An alias replaces the first word of a command. */
static const struct {
    const char *alias;
    const char *name;
} aliases[] = {{"unfreeze", "thaw"}};
enum { ALIASES = sizeof(aliases) / sizeof(aliases[0]) };

const struct cli_command *commands_at(size_t i)
{
    for (size_t t = 0; tables[t] != NULL; t++) {
        for (const struct cli_command *c = tables[t]; c->name != NULL; c++) {
            if (i-- == 0)
                return c;
        }
    }
    return NULL;
}

static const struct cli_command *find_command(const char *name)
{
    const struct cli_command *c = NULL;
    for (size_t i = 0; (c = commands_at(i)) != NULL; i++) {
        if (strcmp(c->name, name) == 0)
            break;
    }
    return c;
}

const char *commands_below(const struct cli_command *c, const char *group)
{
    const size_t n = strlen(group);
    if (n == 0)
        return c->name;
    return strncmp(c->name, group, n) == 0 && c->name[n] == ' ' ? c->name + n + 1 : NULL;
}

bool commands_is_group(const char *group)
{
    const struct cli_command *c = NULL;
    for (size_t i = 0; (c = commands_at(i)) != NULL; i++) {
        if (commands_below(c, group) != NULL)
            return true;
    }
    return false;
}

static const char *without_alias(const char *word)
{
    for (size_t i = 0; i < ALIASES; i++) {
        if (strcmp(word, aliases[i].alias) == 0)
            return aliases[i].name;
    }
    return word;
}

static bool join(const char *group, const char *word, char out[COMMAND_NAME])
{
    return cs_strf(out, COMMAND_NAME, NULL, "%s%s%s", group, *group == '\0' ? "" : " ", word) ==
           CS_OK;
}

struct command_path commands_resolve(int argc, char **argv)
{
    struct command_path path = {.words = 0};
    for (; path.words < argc; path.words++) {
        char longer[COMMAND_NAME];
        const char *word = path.words == 0 ? without_alias(argv[0]) : argv[path.words];
        if (*word == '\0' || strchr(word, ' ') != NULL || !join(path.name, word, longer))
            break;
        const struct cli_command *c = find_command(longer);
        if (c == NULL && !commands_is_group(longer))
            break;
        memcpy(path.name, longer, sizeof(longer));
        path.command = c;
    }
    return path;
}

static const char *summary_in(const struct command_topic *t, const char *name)
{
    while (t->name != NULL && strcmp(t->name, name) != 0)
        t++;
    return t->summary;
}

const char *commands_summary(const char *name)
{
    const char *summary =
        summary_in(strchr(name, ' ') == NULL ? command_topics : nested_groups, name);
    if (summary != NULL)
        return summary;
    const struct cli_command *c = find_command(name);
    return c == NULL ? "" : c->summary;
}

bool commands_alias(const char *name, char out[COMMAND_NAME])
{
    const size_t n = strcspn(name, " ");
    for (size_t i = 0; i < ALIASES; i++) {
        if (strlen(aliases[i].name) == n && strncmp(name, aliases[i].name, n) == 0)
            return cs_strf(out, COMMAND_NAME, NULL, "%s%s", aliases[i].alias, name + n) == CS_OK;
    }
    return false;
}

/* The search for the word that the user meant. A typing error is preferred to an abbreviation. */
struct guess {
    struct cs_nearest nearest;
    char word[COMMAND_NAME]; /* "" until there is a match */
};

static void try_word(struct guess *g, const char *name)
{
    char word[COMMAND_NAME];
    snprintf(word, sizeof(word), "%.*s", (int)strcspn(name, " "), name);
    cs_nearest_try(&g->nearest, word);
    const bool closer = g->nearest.name == word;
    if (closer || (g->word[0] == '\0' && strlen(g->nearest.typed) > 1 &&
                   cs_str_starts(word, g->nearest.typed)))
        memcpy(g->word, word, sizeof(word));
    if (closer)
        g->nearest.name = g->word;
}

bool commands_suggest(const char *group, const char *typed, char out[COMMAND_NAME])
{
    struct guess g = {.nearest = {.typed = typed}};
    const struct cli_command *c = NULL;
    const char *deeper = NULL; /* "verify" without its group */
    for (size_t i = 0; (c = commands_at(i)) != NULL; i++) {
        const char *rest = commands_below(c, group);
        if (rest == NULL)
            continue;
        try_word(&g, rest);
        const char *last = strrchr(rest, ' ');
        if (deeper == NULL && last != NULL && strcmp(last + 1, typed) == 0)
            deeper = rest;
    }
    for (size_t i = 0; *group == '\0' && i < ALIASES; i++)
        try_word(&g, aliases[i].alias);
    if (g.word[0] != '\0')
        return join(group, g.word, out);
    return deeper != NULL && join(group, deeper, out);
}

const char *commands_operands(const struct cli_command *c)
{
    return strcmp(c->words, CLI_ANY_WORDS) == 0 ? "" : c->words;
}
