"""A user of a Trino that asks for a login, with Trino's own Python client and a browser. Prints one line of JSON.

Arguments: the browser's program, Trino's URL, a folder with `authority.pem`, the user, and one of these:

- `password COUNT`: runs so many statements. The password is the variable PASSWORD.
- `oidc`: runs a statement after a login in the browser.
- `follow PAGE`: logs in at the page that another client has named.
- `web`: logs in to the web interface, and keeps Trino's cookies and a picture in the folder.
- `web-again`: opens the web interface with these cookies alone.
"""

import json
import os
import sys
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path
from urllib.parse import urlsplit

import trino
from playwright.sync_api import sync_playwright

browser, url, folder, user, action, *more = sys.argv[1:]
# The library `requests` takes this variable before the authority of a connection.
os.environ["REQUESTS_CA_BUNDLE"] = f"{folder}/authority.pem"
COOKIES = Path(folder, "cookies.json")
# For one step on a busy machine, in milliseconds.
LIMIT = 60_000
CLIENTS = 4


@contextmanager
def new_page():
    with sync_playwright() as playwright:
        chromium = playwright.chromium.launch(executable_path=browser, args=["--no-sandbox", "--disable-gpu"])
        # Chromium reads no file of authorities. Trino's clients check the certificate.
        page = chromium.new_page(viewport={"width": 1280, "height": 800}, ignore_https_errors=True)
        page.set_default_timeout(LIMIT)
        # The login server's pages ask for a font from the internet.
        page.route("**/fonts.googleapis.com/**", lambda route: route.abort())
        try:
            yield page
        finally:
            page.screenshot(path=Path(folder, f"{action}.png"))
            chromium.close()


def log_in(page, start):
    page.goto(start)
    page.locator("input[name=login]").fill(user)
    page.locator("input[name=password]").fill("any")
    page.get_by_role("button", name="Sign-in").click()
    page.get_by_role("button", name="Continue").click()
    page.wait_for_url(f"{url}/**")


def run(authentication, statements):
    connection = trino.dbapi.connect(url, auth=authentication, verify=f"{folder}/authority.pem")
    return [connection.cursor().execute(statement).fetchall()[0][0] for statement in statements]


def by_password():
    authentication = trino.auth.BasicAuthentication(user, os.environ["PASSWORD"])
    statements = [f"SELECT current_user /* number {number} */" for number in range(int(more[0]))]
    with ThreadPoolExecutor(CLIENTS) as pool:
        shares = pool.map(lambda client: run(authentication, statements[client::CLIENTS]), range(CLIENTS))
    return [name for share in shares for name in share]


def follow(start):
    with new_page() as page:
        log_in(page, start)
        if "succeeded" not in page.inner_text("body"):
            sys.exit(page.inner_text("body"))


def by_oidc():
    return run(trino.auth.OAuth2Authentication(follow), ["SELECT current_user"])


def in_web_interface():
    with new_page() as page:
        if action == "web":
            log_in(page, f"{url}/ui/")
            host = urlsplit(url).hostname
            COOKIES.write_text(json.dumps([one for one in page.context.cookies() if one["domain"].endswith(host)]))
        else:
            page.context.add_cookies(json.loads(COOKIES.read_text()))
            page.goto(f"{url}/ui/")
        page.wait_for_timeout(3000)
        return [page.evaluate("fetch('/ui/api/stats').then(answer => answer.status)"), page.url.startswith(f"{url}/ui")]


ACTIONS = {"password": by_password, "oidc": by_oidc, "follow": lambda: follow(more[0])}
print(json.dumps(ACTIONS.get(action, in_web_interface)()))
