"""Mounts small file systems before the installation is created.
SPDX-License-Identifier: Apache-2.0"""
import os, subprocess

# What is there, below the installation's directory, and MiB that are enough for the scenario.
DISKS = {"artifacts": ("blobs", 96), "database": ("stack/mariadb", 400), "broker": ("stack/kafka", 512), "log": ("log", 48)}


def mount(run):
    """Before anything of the installation is there; in a mount namespace, so they go with it."""
    for path, mib in DISKS.values():
        os.makedirs(f"{run}/{path}", exist_ok=True)
        subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={mib}m,mode=0755", "none", f"{run}/{path}"], check=True)
