# A custom checker. Add it to a workload's `check` list: - { program: python3 checker.py }
# It reads one history line at a time, and prints one result. Print anything else to standard error.
import json
import sys


# The invariant: a get never returns an older version than a get that ended before it started.
def check(lines):
    newest = {}  # by key: the completed get with the highest version
    floor = {}  # by process: the newest get of the key when the current get started
    for line in lines:
        if line["f"] != "get":
            continue
        if line["type"] == "invoke":
            floor[line["process"]] = newest.get(line["key"])
        elif line["type"] == "ok":
            key, earlier = line["key"], floor[line["process"]]
            if earlier and version(line) < version(earlier):
                return {
                    "verdict": "invalid",
                    "reason": f"{key} went back from version {version(earlier)} to {version(line)}",
                    "operations": [line["index"], earlier["index"]],
                }
            newest[key] = max(newest.get(key, line), line, key=version)
    if not newest:
        return {"verdict": "vacuous", "reason": "no get succeeded"}
    return {"verdict": "valid", "reason": "no read went back"}


def version(line):
    return line["value"]["version"]


print(json.dumps(check(json.loads(text) for text in sys.stdin)))
