#!/usr/bin/env python3
"""Compares the model's states and transitions with the scheduler's table.
Usage: transitions.py MODEL TABLE-PROGRAM
SPDX-License-Identifier: Apache-2.0"""
import re, subprocess, sys


def of_code(program):
    states, rows = {}, set()
    for line in subprocess.run([program], capture_output=True, text=True, check=True).stdout.split("\n"):
        words = line.split()
        if words[:1] == ["state"]:
            states[words[1]] = (int(words[2]), words[3:] == ["final"])
        elif words:
            rows.add(tuple(words))
    return states, rows


def of_model(path):
    with open(path, encoding="utf-8") as h:
        text = h.read()
    final_from = re.search(r"^#define IS_FINAL\(s\) \(\(s\) >= (\w+)\)$", text, re.M).group(1)
    numbers = {name: int(n) for name, n in re.findall(r"^#define ([A-Z_]+) (\d+)$", text, re.M)}
    used = re.findall(r"^    T\((\w+), (\w+), (\w+)\)$", text, re.M)
    left_out = re.findall(r"^LEFT_OUT\((\w+), (\w+), (\w+), (\S.*)\)$", text, re.M)
    return numbers, numbers[final_from], used, left_out


def main(model, program):
    problems = []
    states, code = of_code(program)
    numbers, final_from, used, left_out = of_model(model)
    for name, (number, final) in states.items():
        if numbers.get(name) != number:
            problems.append(f"state {name} is {number} in the code and {numbers.get(name)} in the model")
        if final != (number >= final_from):
            problems.append(f"the code and the model differ in whether {name} is final")
    named = [tuple(row) for row in used] + [tuple(row[:3]) for row in left_out]
    for row in sorted({row for row in named if named.count(row) > 1}):
        problems.append(f"the model has {' '.join(row)} twice")
    for row in sorted(code - set(named)):
        problems.append(f"the code has {' '.join(row)}, and the model neither has it nor says why it is left out")
    for row in sorted(set(named) - code):
        problems.append(f"the model has {' '.join(row)}, and the code does not")
    if not code or not used:
        problems.append("nothing to compare: this test sees nothing")
    for problem in problems:
        print(problem)
    print(f"{len(states)} states; {len(code)} transitions in the code, {len(used)} in the model, {len(left_out)} left out with a reason")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
