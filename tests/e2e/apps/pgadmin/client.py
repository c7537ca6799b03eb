"""Create server groups in pgAdmin as a browser does: client.py ADDRESS EDGE EMAIL PASSWORD.

Prints the name of each group that pgAdmin acknowledged, until its input ends.
"""

import http.cookiejar
import json
import re
import select
import socket
import sys
import time
import urllib.error
import urllib.parse
import urllib.request

ADDRESS, EDGE, EMAIL, PASSWORD = sys.argv[1:]
RECORDS = [(socket.AF_INET, socket.SOCK_STREAM, 6, "", (EDGE, 443))]
socket.getaddrinfo = lambda *_, **__: RECORDS  # the lab's name servers know only the catalog's names


class Session:
    """A user who has logged in."""

    def __init__(self):
        cookies = urllib.request.HTTPCookieProcessor(http.cookiejar.CookieJar())
        self.browser = urllib.request.build_opener(cookies)
        self.browser.addheaders = [("Referer", f"{ADDRESS}/login")]  # pgAdmin compares it, to prevent forgery
        token = re.search(r'"csrfToken": "([^"]+)"', self.get("/login"))[1]
        fields = {"email": EMAIL, "password": PASSWORD, "csrf_token": token, "internal_button": "Login"}
        self.get("/authenticate/login", urllib.parse.urlencode(fields).encode())
        self.token = re.search(r"pgAdmin\['csrf_token'\] = '([^']+)'", self.get("/browser/js/utils.js"))[1]

    def get(self, path, data=None, **headers):
        """Return the text of a page."""
        request = urllib.request.Request(ADDRESS + path, data, headers)
        return self.browser.open(request, timeout=5).read().decode()

    def create(self, name):
        """Create a server group."""
        headers = {"X-pgA-CSRFToken": self.token, "Content-Type": "application/json"}
        answer = json.loads(
            self.get("/browser/server_group/obj/", json.dumps({"name": name}).encode(), **headers)
        )
        assert answer["node"]["label"] == name


session, number = None, 0
while not select.select([sys.stdin], [], [], 0.2)[0]:
    number += 1
    try:
        session = session or Session()
        session.create(f"group-{number}")
        print(f"group-{number}", flush=True)
    except (OSError, ValueError, TypeError, KeyError) as error:
        # Sessions are files on each host: another host asks for a new login.
        print(f"{time.time():.1f} {error!r}", file=sys.stderr, flush=True)
        session = None
