"""Lists the variables that each CI system gives a job of acme/hello, according to its manual, and the origin that they
should produce.
SPDX-License-Identifier: Apache-2.0"""
import os
from typing import NamedTuple

COMMIT = "ffac537e6cbbf934b08745a378932722df287a53"
SECRET = "glcbt-64_s3cret"  # it is in their variables, and never in a submission


class Job(NamedTuple):
    variables: dict
    again: dict  # what is different when it runs once more
    repository: str
    build: str


def github(run):
    return Job({"CI": "true", "GITHUB_ACTIONS": "true", "GITHUB_SERVER_URL": "https://github.com", "GITHUB_REPOSITORY": "acme/hello", "GITHUB_RUN_ID": run, "GITHUB_RUN_ATTEMPT": "1", "GITHUB_JOB": "sign",
                "GITHUB_EVENT_NAME": "push", "GITHUB_REF": "refs/heads/main", "GITHUB_REF_NAME": "main", "GITHUB_HEAD_REF": "", "GITHUB_SHA": COMMIT},
               {"GITHUB_RUN_ATTEMPT": "2"}, "https://github.com/acme/hello", f"https://github.com/acme/hello/actions/runs/{run}")


def gitlab(run):
    project = "https://gitlab.com/acme/hello"
    return Job({"CI": "true", "GITLAB_CI": "true", "CI_SERVER_URL": "https://gitlab.com", "CI_PROJECT_ID": "7", "CI_PROJECT_PATH": "acme/hello", "CI_PROJECT_URL": project,
                "CI_REPOSITORY_URL": f"https://gitlab-ci-token:{SECRET}@gitlab.com/acme/hello.git", "CI_PIPELINE_ID": run, "CI_PIPELINE_URL": f"{project}/-/pipelines/{run}", "CI_PIPELINE_SOURCE": "push",
                "CI_JOB_NAME": "sign", "CI_JOB_ID": "81", "CI_JOB_URL": f"{project}/-/jobs/81", "CI_COMMIT_BRANCH": "main", "CI_COMMIT_REF_NAME": "main", "CI_COMMIT_SHA": COMMIT},
               {"CI_JOB_ID": "82", "CI_JOB_URL": f"{project}/-/jobs/82"}, project, f"{project}/-/pipelines/{run}")


def azure(run):
    project = "6c6f3423-1c84-4625-995a-f7f143a1e43d"
    return Job({"TF_BUILD": "True", "SYSTEM_COLLECTIONURI": "https://dev.azure.com/acme/", "SYSTEM_TEAMPROJECT": "Hello World", "SYSTEM_TEAMPROJECTID": project, "BUILD_BUILDID": run,
                "SYSTEM_STAGENAME": "__default", "SYSTEM_PHASENAME": "Job", "SYSTEM_JOBNAME": "__default", "SYSTEM_JOBATTEMPT": "1", "BUILD_REPOSITORY_PROVIDER": "TfsGit",
                "BUILD_REPOSITORY_URI": "https://acme@dev.azure.com/acme/Hello%20World/_git/hello", "BUILD_SOURCEBRANCH": "refs/heads/main", "BUILD_SOURCEBRANCHNAME": "main", "BUILD_SOURCEVERSION": COMMIT},
               {"SYSTEM_JOBATTEMPT": "2"}, "https://dev.azure.com/acme/Hello%20World/_git/hello", f"https://dev.azure.com/acme/{project}/_build/results?buildId={run}")


def properties(path, values):
    """As java.util.Properties.store() writes them."""
    def escaped(text):
        units = text.encode("utf-16-be")
        return "".join("\\" + chr(u) if chr(u) in "\\:=#!" else chr(u) if u < 127 else f"\\u{u:04X}" for u in (units[i] << 8 | units[i + 1] for i in range(0, len(units), 2)))
    with open(path, "w", encoding="ascii") as f:
        f.write("#TeamCity build properties without 'system.' prefix\n" + "".join(f"{escaped(k)}={escaped(v)}\n" for k, v in values.items() if v is not None))
    return path


def teamcity(run, folder, **parameters):
    """Returns a TeamCity job. A build that is run again gets the next number."""
    os.makedirs(folder, exist_ok=True)
    configuration = properties(f"{folder}/teamcity.config.parameters", {
        "teamcity.build.branch": "<default>", "teamcity.build.branch.is_default": "true", "teamcity.build.vcs.branch.Hello_Git": "refs/heads/main", "teamcity.serverUrl": "https://teamcity.example.com",
        "vcsroot.Hello_Git.url": "https://git.example.com/acme/hello.git", "vcsroot.url": f"https://builder:{SECRET}@git.example.com/acme/hello.git", **parameters})
    build = properties(f"{folder}/teamcity.build.parameters", {"teamcity.auth.password": SECRET, "teamcity.build.id": run, "teamcity.configuration.properties.file": configuration})
    return Job({"TEAMCITY_VERSION": "2025.11 (build 207946)", "TEAMCITY_PROJECT_NAME": "Hello", "TEAMCITY_BUILDCONF_NAME": "Release", "TEAMCITY_BUILD_PROPERTIES_FILE": build,
                "BUILD_NUMBER": run, "BUILD_VCS_NUMBER": COMMIT, "BUILD_URL": f"https://teamcity.example.com/build/{run}"},
               {"BUILD_NUMBER": f"{run}1", "BUILD_URL": f"https://teamcity.example.com/build/{run}1"}, "https://git.example.com/acme/hello.git", f"https://teamcity.example.com/build/{run}")


def jenkins(run):
    build = f"https://jenkins.example.com/job/hello/{run}/"
    return Job({"CI": "true", "JENKINS_HOME": "/var/lib/jenkins", "JENKINS_URL": "https://jenkins.example.com/", "JOB_NAME": "hello", "BUILD_NUMBER": run, "BUILD_URL": build,
                "GIT_URL": "git@git.example.com:acme/hello.git", "GIT_BRANCH": "origin/main", "GIT_COMMIT": COMMIT},
               {"EXECUTOR_NUMBER": "4"}, "git@git.example.com:acme/hello.git", build)


def woodpecker(run):
    """Returns a Woodpecker job. A restart is a pipeline with the next number."""
    pipelines = "https://ci.example.com/repos/7/pipeline"
    return Job({"CI": "woodpecker", "CI_SYSTEM_NAME": "woodpecker", "CI_SYSTEM_URL": "https://ci.example.com", "CI_REPO": "acme/hello", "CI_REPO_URL": "https://git.example.com/acme/hello",
                "CI_REPO_CLONE_URL": "https://git.example.com/acme/hello.git", "CI_COMMIT_SHA": COMMIT, "CI_COMMIT_REF": "refs/heads/main", "CI_COMMIT_BRANCH": "main", "CI_PIPELINE_EVENT": "push",
                "CI_PIPELINE_NUMBER": run, "CI_PIPELINE_PARENT": "0", "CI_PIPELINE_URL": f"{pipelines}/{run}", "CI_WORKFLOW_NAME": "release", "CI_STEP_NAME": "sign"},
               {"CI_PIPELINE_NUMBER": f"{run}1", "CI_PIPELINE_PARENT": run, "CI_PIPELINE_URL": f"{pipelines}/{run}1"}, "https://git.example.com/acme/hello", f"{pipelines}/{run}")
