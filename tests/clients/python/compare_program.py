"""Fails unless two folders have the same files. Code may differ only in comments, docstrings and type hints."""

import ast
import re
import sys
from pathlib import Path

# A text block, a string, a character or a comment.
JAVA_TEXT = re.compile(r'""".*?"""|"(?:\\.|[^"\\])*"|\'(?:\\.|[^\'\\])*\'|(?P<comment> *(?://[^\n]*|/\*.*?\*/))', re.S)


def without_comments(java: str) -> str:
    """Replaces each comment by its line breaks."""
    return JAVA_TEXT.sub(lambda text: "\n" * text[0].count("\n") if text["comment"] else text[0], java)


def content(file: Path) -> bytes:
    """Returns what is compared. For Python, that is the syntax tree, with the line and column of each node."""
    if file.suffix == ".java":
        return without_comments(file.read_text(encoding="utf-8")).encode()
    if file.suffix != ".py":
        return file.read_bytes()
    tree = ast.parse(file.read_bytes())
    for node in ast.walk(tree):
        if isinstance(node, (ast.Module, ast.ClassDef, ast.FunctionDef)) and ast.get_docstring(node) is not None:
            del node.body[0]
        if isinstance(node, ast.FunctionDef):
            node.returns = None
            # Without the hints, the defaults move within their line.
            for part in ast.walk(node.args):
                vars(part).update(annotation=None, col_offset=0)
    starts = [(node.lineno, node.col_offset) for node in ast.walk(tree) if isinstance(node, (ast.stmt, ast.expr))]
    return f"{ast.dump(tree)} {starts}".encode()


def contents(folder: Path) -> set[tuple[str, bytes]]:
    files = [file for file in folder.rglob("*") if file.is_file() and "__pycache__" not in file.parts]
    return {(str(file.relative_to(folder)), content(file)) for file in files}


if __name__ == "__main__":
    different = {name for name, _ in contents(Path(sys.argv[1])) ^ contents(Path(sys.argv[2]))}
    sys.exit(f"these files differ: {sorted(different)}" if different else 0)
