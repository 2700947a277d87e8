/* Creates the first organization or the first-run link; see organization.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "organization.h"

#include "base/str.h"
#include "child.h"
#include "model/ids.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

enum { MAX_ARGUMENTS = 16, MAX_TEXT = 1 << 16 };

static const char *gateway_config(struct setup *s)
{
    return setup_text(s, "%s" SETUP_CONFIG_DIRECTORY "/gateway.yaml", s->root);
}

/* The gateway's commands open the artifact store, so they must not create files there as root. A
 * failure whose output contains 'harmless' returns CS_EXISTS. */
static enum cs_rc run_gateway(struct setup *s, const char *const *words, const char *harmless,
                              const char **output, struct cs_err *err)
{
    const char *argv[MAX_ARGUMENTS] = {NULL, "--config", gateway_config(s)};
    struct child_result result;
    for (size_t i = 0; words[i] != NULL; i++)
        argv[3 + i] = words[i];
    CS_TRY(child_find(s, "countersign-gateway", &argv[0], err));
    const struct child child = {.argv = argv,
                                .user = *s->root == '\0' && geteuid() == 0 ? "countersign-gateway"
                                                                           : NULL,
                                .capture = true};
    CS_TRY(child_run(s, &child, &result, err));
    *output = result.output;
    if (result.status == 0)
        return CS_OK;
    if (harmless != NULL && strstr(result.output, harmless) != NULL)
        return CS_EXISTS;
    for (const char *line = result.output; *line != '\0'; line += strspn(line, "\n")) {
        const int n = (int)strcspn(line, "\n");
        if (!cs_str_starts(line, "cst_")) /* the API token */
            fprintf(stderr, "%.*s\n", n, line);
        line += n;
    }
    return cs_err_set(err, CS_INVALID,
                      "'countersign-gateway %s' failed; fix the error above, and then run this "
                      "command again",
                      words[0]);
}

/* Returns the first line of the gateway's output that starts with 'prefix'. */
static enum cs_rc find_line(struct setup *s, const char *output, const char *prefix,
                            const char **out, struct cs_err *err)
{
    for (const char *line = output; *line != '\0'; line += strspn(line, "\n")) {
        const int n = (int)strcspn(line, "\n");
        if (cs_str_starts(line, prefix)) {
            *out = setup_text(s, "%.*s", n, line);
            return setup_check_memory(s, err);
        }
        line += n;
    }
    return cs_err_set(err, CS_INVALID,
                      "countersign-gateway printed no line that starts with '%s'; install the same "
                      "version of all packages",
                      prefix);
}

static enum cs_rc print_first_run_link(const struct site *site, struct cs_err *err)
{
    struct setup *s = site->setup;
    const char *output = "";
    const char *link = "";
    const enum cs_rc rc = run_gateway(s, (const char *const[]){"setup-link", NULL},
                                      "already has an organization", &output, err);
    if (rc == CS_EXISTS) {
        printf("\nThe installation already has an organization. Sign in at:\n%s\n",
               site_text(site, "public_url", ""));
        return CS_OK;
    }
    CS_TRY(rc);
    CS_TRY(find_line(s, output, "http", &link, err));
    printf("\nTo create your organization and your account, open this link. It works once.\n%s\n",
           link);
    return CS_OK;
}

static const char *user_slug(const struct site *site)
{
    return site_text(site, "organization.administrator.slug", "administrator");
}

static const char *option(const struct site *site, const char *name, const char *field)
{
    return setup_text(site->setup, "--%s=%s", name, site_text(site, field, ""));
}

static enum cs_rc bootstrap(const struct site *site, const char *folder, struct cs_err *err)
{
    struct setup *s = site->setup;
    const char *output = "";
    const char *token = "";
    const char *const words[] = {
        "bootstrap",
        option(site, "organization", "organization.slug"),
        option(site, "name", "organization.name"),
        setup_text(s, "--administrator=%s", user_slug(site)),
        option(site, "administrator_name", "organization.administrator.name"),
        option(site, "administrator_email", "organization.administrator.email"),
        "--administrator_invitation=false",
        "--token_file=/dev/stdout",
        NULL};
    CS_TRY(run_gateway(s, words, "already exists", &output, err));
    CS_TRY(find_line(s, output, "cst_", &token, err));
    return setup_write(s, setup_text(s, "%s/administrator.token", folder),
                       cs_bytes_str(setup_text(s, "%s\n", token)), SETUP_MODE(0600), err);
}

static enum cs_rc add_quoted(struct cs_buf *out, const char *before, const char *value,
                             struct cs_err *err)
{
    CS_TRY(cs_buf_add_str(out, before, err));
    return cs_yaml_quote(value, out, err);
}

static enum cs_rc write_starter(const struct site *site, const char *path, struct cs_err *err)
{
    CS_AUTO_BUF text = CS_BUF_INIT(MAX_TEXT);
    char id[CS_UUID_TEXT];
    const char *slug = site_text(site, "organization.slug", "");
    cs_entity_id(site_text(site, "environment", "production"), "organization", "", slug, id);
    const char *heading = setup_text(site->setup,
                                     "# Add users, certificates and projects; "
                                     "docs/how-to/admin/organization.md has an example.\n"
                                     "# Then run:\n"
                                     "#   export COUNTERSIGN_URL=%s\n"
                                     "#   export COUNTERSIGN_ORGANIZATION_ID=%s\n"
                                     "#   export COUNTERSIGN_TOKEN=\"$(cat administrator.token)\"\n"
                                     "#   countersign config apply organization.yaml\n",
                                     site_text(site, "public_url", ""), id);
    CS_TRY(cs_buf_add_str(&text, heading, err));
    CS_TRY(add_quoted(&text, "organization:\n  slug: ", slug, err));
    CS_TRY(add_quoted(&text, "\n  name: ", site_text(site, "organization.name", ""), err));
    CS_TRY(add_quoted(&text, "\n  users:\n    - slug: ", user_slug(site), err));
    CS_TRY(add_quoted(
        &text, "\n      name: ", site_text(site, "organization.administrator.name", ""), err));
    CS_TRY(add_quoted(
        &text, "\n      email: ", site_text(site, "organization.administrator.email", ""), err));
    CS_TRY(cs_buf_add_str(&text, "\n      roles: [global-administrator]\n", err));
    return setup_write(site->setup, path, cs_buf_view(&text), SETUP_MODE(0644), err);
}

static void print_existing(const struct site *site)
{
    printf("\nThe organization '%s' already exists. Sign in at:\n%s\n",
           site_text(site, "organization.slug", ""), site_text(site, "public_url", ""));
}

/* The token shows that this command created the organization, and the starter file that it
 * finished. An organization that was created in another way gets no new administrator. */
static enum cs_rc create(const struct site *site, const char *folder, struct cs_err *err)
{
    struct setup *s = site->setup;
    const char *starter = setup_text(s, "%s/organization.yaml", folder);
    const char *output = "";
    const char *link = "";
    CS_TRY(setup_mkdir(s, folder, SETUP_MODE(0700), err));
    const enum cs_rc rc = bootstrap(site, folder, err);
    if (rc == CS_EXISTS &&
        (setup_exists(starter) || !setup_exists(setup_text(s, "%s/administrator.token", folder)))) {
        print_existing(site);
        return CS_OK;
    }
    if (rc != CS_EXISTS)
        CS_TRY(rc);
    const char *words[] = {"grant-instance-administrator",
                           option(site, "organization", "organization.slug"),
                           setup_text(s, "--user=%s", user_slug(site)), NULL};
    CS_TRY(run_gateway(s, words, NULL, &output, err));
    words[0] = "invite";
    CS_TRY(run_gateway(s, words, NULL, &output, err));
    CS_TRY(find_line(s, output, "http", &link, err));
    if (!setup_exists(starter))
        CS_TRY(write_starter(site, starter, err));
    printf("\nCreated the organization '%s'. Give %s the files in %s,\n"
           "and this link for choosing a password. It works once.\n%s\n",
           site_text(site, "organization.slug", ""),
           site_text(site, "organization.administrator.name", ""), folder, link);
    return CS_OK;
}

enum cs_rc organization_create(const struct site *site, const char *directory, struct cs_err *err)
{
    struct setup *s = site->setup;
    const char *slug = site_text(site, "organization.slug", NULL);
    if (s->dry_run) {
        if (slug == NULL)
            puts("Would create a first-run link, unless an organization exists");
        else
            printf("Would create the organization '%s', unless it exists\n", slug);
        return CS_OK;
    }
    if (!setup_exists(gateway_config(s)))
        return cs_err_set(err, CS_NOT_FOUND,
                          "%s does not exist; run this command on a gateway's host, after "
                          "'countersign setup install'",
                          gateway_config(s));
    if (slug == NULL)
        return print_first_run_link(site, err);
    return create(site, setup_text(s, "%s/organizations/%s", directory, slug), err);
}
