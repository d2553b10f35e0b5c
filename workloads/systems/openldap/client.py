"""Sets in an LDAP directory. Each key belongs to one of ten entries that exist from the start, so no writes conflict.

With `values`, an element is a value of that entry, like a member of a group. With `entries`, it is a child entry.
"""

import json
import os
import sys
import zlib

import ldap


def connect():
    link = ldap.initialize("ldap://" + os.environ["ADDRESS"])
    link.simple_bind_s("cn=admin,dc=test", "secret")
    return link


def do(link, f, key="", value=""):
    group = f"ou={zlib.crc32(key.encode()) % 10},dc=test"
    element = f"{key} {value}".encode()
    if f == "status":
        link.whoami_s()
    elif f == "read":
        entries = link.search_s(group, ldap.SCOPE_SUBTREE, f"(description={key} *)", ["description"])
        pairs = [text.decode().split() for _, entry in entries for text in entry["description"]]
        return [found for owner, found in pairs if owner == key]
    elif "values" in sys.argv:
        link.modify_s(group, [(ldap.MOD_ADD, "description", element)])
    else:
        link.add_s(f"cn={key} {value},{group}", [("objectClass", b"device"), ("description", element)])


link = None
for line in sys.stdin:
    call = json.loads(line)
    number = call.pop("id")
    try:
        link = link or connect()
        answer = {"type": "ok", "value": do(link, **call)}
    except ldap.UNWILLING_TO_PERFORM:
        answer = {"type": "fail", "error": "not a provider"}
    except ldap.LDAPError as error:
        answer = {"type": "info" if link else "fail", "error": type(error).__name__}
        link = None
    print(json.dumps({"id": number, "node": os.environ["NODE"], **answer}), flush=True)
