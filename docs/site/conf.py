"""How Sphinx reads the Markdown pages of the folder above. Pages are plain Markdown for every reader; what only the site
needs happens here."""

import re

REPOSITORY = "https://github.com/presto-alluxio/starburst-provider/blob/main"
# The menu: caption and pages of each group. A page without a title here has the one of its first heading.
PAGES = """

```{toctree}
:hidden:
:maxdepth: 1
:caption: Use

start
The sandbox <sandbox>
Alternatives <alternatives>
Updating <updating>
Replacing <replacing>
Scaling <scaling>
Drift <drift>
Recovery <recovery>
Importing <import>
Custom templates <custom-template>
Environments <environments>
Company accounts <company-accounts>
```

```{toctree}
:hidden:
:maxdepth: 1
:caption: Operate

Daily operation <operating>
Security <security>
Load balancers <load-balancers>
Identity providers <identity-providers>
Secrets and roles <secrets>
Settings and query limits <settings>
Data <data>
Tables <tables>
Maintenance <maintenance>
Large results <large-results>
Right answers <answers>
The cache <cache>
Presto <presto>
Monitoring <monitoring>
Backup <backup>
Sizing and costs <sizing-and-costs>
Nodes <nodes>
```

```{toctree}
:hidden:
:maxdepth: 1
:caption: Look up

Inputs <reference/inputs>
Outputs <reference/outputs>
Provider settings <reference/provider>
Template parameters <reference/parameters>
Error codes <reference/error-codes>
Stack statuses <reference/stack-statuses>
Permissions <reference/permissions>
Command line <reference/cli>
Versions <reference/versions>
Upgrading <upgrade>
Template versions <reference/template-versions>
Limits <reference/limits>
Checks of settings <reference/checks>
Folders in S3 <reference/folders>
The sandbox and AWS <reference/sandbox>
Ports <reference/ports>
Logs and metrics <reference/logs-and-metrics>
Charges <reference/charges>
Properties and guards <reference/workarounds>
Metastores <reference/metastores>
Boot errors <reference/boot-errors>
Drift detection <reference/drift-detection>
Replacements in the clients <reference/clients>
GitHub Actions <reference/github-actions>
```

```{toctree}
:hidden:
:maxdepth: 1
:caption: Contribute

Architecture <contributing/architecture>
Design <contributing/design>
Internals <contributing/internals>
Measurements <contributing/measurements>
Add an input <contributing/add-an-input>
Plugin protocol 6 <contributing/plugin-protocol-6>
```
"""

project = "Presto + Alluxio on AWS"
author = "the authors of starburst"
project_copyright = author
extensions = ["myst_parser"]
root_doc = "README"
source_suffix = {".md": "markdown"}
# `_index.md` is the page for the Pulumi Registry.
exclude_patterns = ["changes", "site", "_index.md"]
myst_heading_anchors = 4
# Generated pages go from a page's title to the fields' own level.
suppress_warnings = ["myst.header"]
html_theme = "furo"
html_title = project
html_extra_path = ["index.html"]
html_show_sphinx = False
html_copy_source = False


def read(app, name, source):
    """Links that leave the pages lead to the repository; the front page lists all pages."""

    def outward(match):
        path = match.group(2)
        depth = name.count("/") + 1
        parts = path.split("/")
        if parts[:depth] != [".."] * depth:
            return match.group(0)
        inside = "/".join(parts[depth:])
        return f"]({REPOSITORY}/{inside})" if not inside.endswith(".svg") else match.group(0)

    source[0] = re.sub(r"(\]\()((?:\.\./)+[^)\s]+)\)", outward, source[0])
    if name == "README":
        source[0] += PAGES


def setup(app):
    app.connect("source-read", read)
    return {"parallel_read_safe": True}
