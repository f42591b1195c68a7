"""Writes the C++ source that holds the files of the console.

    embed.py OUTPUT FOLDER FILE...
"""

import pathlib
import sys

CONTENT_TYPES = {
    ".css": "text/css; charset=utf-8",
    ".html": "text/html; charset=utf-8",
    ".js": "text/javascript; charset=utf-8",
    ".svg": "image/svg+xml",
}


def literal(line: bytes) -> str:
    """Octal escapes end after three digits, whatever follows. "?" could begin a trigraph."""
    return '"' + "".join(chr(byte) if 32 <= byte < 127 and byte not in b'"\\?' else f"\\{byte:03o}"
                         for byte in line) + '"'


def entry(folder: pathlib.Path, path: pathlib.Path) -> str:
    content = path.read_bytes()
    lines = "\n".join(literal(line) for line in content.splitlines(keepends=True))
    name = path.relative_to(folder).as_posix()
    return f'{{"{name}", "{CONTENT_TYPES[path.suffix]}", {{""\n{lines}, {len(content)}}}}},\n'


def main() -> None:
    output, folder, *paths = (pathlib.Path(word).resolve() for word in sys.argv[1:])
    output.write_text(
        '#include "server/ui/files.h"\n\n'
        "std::span<const quorate::ui::File> quorate::ui::files() {\n"
        "static constexpr File kFiles[] = {\n"
        + "".join(entry(folder, path) for path in paths)
        + "};\nreturn kFiles;\n}\n", encoding="ascii")


if __name__ == "__main__":
    main()
