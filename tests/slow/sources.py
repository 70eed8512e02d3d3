"""The code that a slow test depends on, and its digest."""

from __future__ import annotations

import ast
import hashlib
import re
import subprocess
from pathlib import Path

SUITE = "tests/client_suite/clusters_of_real_nodes"
# Git pathspecs of the code that every slow test runs. They all use Pulumi, and none runs a unit test.
SHARED = (
    "Cargo.lock",
    "provider",
    "schema/src",
    "schema/released/templates.jsonl",
    "sdk-gen/src/node_script*",
    "sdk-gen/src/template*",
    "tests/clients",
    "tests/corpus/iceberg",
    "tests/demo/iceberg.rs",
    "tests/fake",
    "tests/real",
    f"{SUITE}/mod.rs",
    f"{SUITE}/steps.rs",
    ":!provider/src/terraform",
    ":!*/tests/*",
    ":!*tests.rs",
    ":!*.snap",
    ":!*.md",
)


def files(root: Path, *pathspecs: str) -> set[Path]:
    """Returns the files of a checkout that Git does not ignore."""
    command = ["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard", "--", *pathspecs]
    names = subprocess.check_output(command, cwd=root, text=True).split("\0")
    return {root / name for name in names if (root / name).is_file()}


def code(file: Path) -> str:
    """Returns the lines of a file without empty lines, whole-line comments and docstrings."""
    text = file.read_text(encoding="utf-8", errors="backslashreplace")
    docstrings = _docstring_lines(text) if file.suffix == ".py" else set()
    comment = "//" if file.suffix in (".rs", ".java", ".mjs", ".proto") else "#(?!!)"
    skipped = re.compile(rf"\s*({comment}|$)")
    lines = enumerate(text.split("\n"), 1)
    return "\n".join(line for number, line in lines if number not in docstrings and not skipped.match(line))


def _docstring_lines(text: str) -> set[int]:
    statements = (node for node in ast.walk(ast.parse(text)) if isinstance(node, ast.Expr))
    strings = (node for node in statements if isinstance(node.value, ast.Constant))
    return {line for node in strings for line in range(node.lineno, (node.end_lineno or node.lineno) + 1)}


def _matches(pattern: str, paths: set[Path]) -> set[str]:
    return {match for file in paths for match in re.findall(pattern, code(file))}


class Sources:
    """The files of a checkout."""

    def __init__(self, root: Path) -> None:
        self._root = root
        # The tests start from the README's first program.
        program = (root / "README.md").read_text().partition("```yaml\n")[2].partition("```")[0]
        self._shared = self._digest(files(root, *SHARED)) + program

    def digest(self, test: str) -> str:
        """Returns the digest of the shared code, the test's module, and the modules which that one uses."""
        pending, paths = [test.partition("::")[0]], set[Path]()
        unused = {file.stem for file in (self._root / SUITE).glob("*.rs")} - {"mod", *pending}
        while pending:
            own = self._module(pending.pop())
            used = unused & _matches(r"(\w+)::", own)
            outside = ((self._root / SUITE).with_name(f"{name}.rs") for name in _matches(r"crate::(\w+)", own))
            paths |= own | set(filter(Path.is_file, outside))
            unused -= used
            pending += used
        return hashlib.sha256((self._shared + self._digest(paths)).encode()).hexdigest()[:16]

    def steps(self, module: str) -> list[str]:
        """Returns the names of the steps in a module's tests."""
        return sorted(_matches(r'step\(\s*"([^"]+)"', self._module(module)))

    def _module(self, name: str) -> set[Path]:
        return files(self._root, f"{SUITE}/{name}.rs", f"{SUITE}/{name}/")

    def _digest(self, paths: set[Path]) -> str:
        contents = (f"{file.relative_to(self._root)}\0{code(file)}\0" for file in sorted(paths))
        return hashlib.sha256("".join(contents).encode()).hexdigest()
