#!/usr/bin/env python3
"""Writes the table of schema.cc from the struct tags in Kubernetes' Go sources.

    make_schema.py TABLE DEPFILE [FOLDER]

FOLDER has the modules `api` and `apimachinery` of k8s.io. Without it, the table knows only an
object's metadata. The .proto files would not do: they tell neither a pointer from a plain field,
nor which structs are inlined.
"""

import re
import sys
from dataclasses import dataclass, field
from pathlib import Path

META = "apimachinery/pkg/apis/meta/v1"
SCALARS = {"bool": "boolean", "int32": "int32", "int64": "int64", "string": "string",
           "[]byte": "bytes"}
# The types whose JSON is not that of their struct, and those from packages that we do not read.
OWN_FORMS = {
    (META, "Time"): "time",
    (META, "MicroTime"): "micro_time",
    (META, "FieldsV1"): "embedded",
    ("apimachinery/pkg/runtime", "RawExtension"): "embedded",
    ("apimachinery/pkg/api/resource", "Quantity"): "quantity",
    ("apimachinery/pkg/util/intstr", "IntOrString"): "int_or_string",
    ("apimachinery/pkg/types", "UID"): "string",
    ("apimachinery/pkg/types", "NodeName"): "string",
}
# For a build without the sources: number, name and type of each field.
BARE_METADATA = {
    "ObjectMeta": "1 name string, 2 generateName string, 3 namespace string, 4 selfLink string,"
                  " 5 uid string, 6 resourceVersion string, 7 generation int64,"
                  " 8 creationTimestamp Time, 9 deletionTimestamp *Time,"
                  " 10 deletionGracePeriodSeconds *int64, 11 labels map[string]string,"
                  " 12 annotations map[string]string, 13 ownerReferences []OwnerReference,"
                  " 14 finalizers []string, 17 managedFields []ManagedFieldsEntry",
    "OwnerReference": "1 kind string, 3 name string, 4 uid string, 5 apiVersion string,"
                      " 6 controller *bool, 7 blockOwnerDeletion *bool",
    "ManagedFieldsEntry": "1 manager string, 2 operation string, 3 apiVersion string, 4 time *Time,"
                          " 6 fieldsType string, 7 fieldsV1 *FieldsV1, 8 subresource string",
}

IMPORT = re.compile(r'^(?:import)?\s*(?:(\w+) )?"k8s\.io/([^"]+)"$', re.M)
STRUCT = re.compile(r"^type (\w+) struct ?\{(?:\}|(.*?)^\})", re.M | re.S)
NAMED_TYPE = re.compile(r"^type (\w+) (?:= )?([\w.*\[\]]+)\s*(?://.*)?$", re.M)
TAGGED_FIELD = re.compile(r"^\s*(?:(\w+)[ \t]+)?([\w.*\[\]]+)[ \t]+`([^`]*)`", re.M)
INTRODUCED = re.compile(r"APILifecycleIntroduced\(\).*\s+return 1, (\d+)")

Name = tuple[str, str]  # package and type


@dataclass
class GoType:
    """A type as a source file spells it."""
    text: str
    package: str
    imports: dict[str, str] = field(default_factory=dict)

    def with_text(self, text: str) -> "GoType":
        return GoType(text, self.package, self.imports)

    def name(self) -> Name:
        alias, _, name = self.text.rpartition(".")
        return self.imports.get(alias, alias) if alias else self.package, name


@dataclass
class GoField:
    number: int
    name: str  # in JSON; empty if the struct is inlined
    type: GoType
    omit: str


class Sources:
    def __init__(self) -> None:
        self.structs: dict[Name, list[GoField]] = {}
        self.named: dict[Name, GoType] = {}
        self.kinds: dict[str, Name] = {}
        self.files: list[Path] = []

    def read_bare_metadata(self) -> None:
        for struct, text in BARE_METADATA.items():
            self.structs[META, struct] = [
                GoField(int(number), name, GoType(go_type, META), "zero")
                for number, name, go_type in map(str.split, text.split(","))]

    def read_package(self, folder: Path, package: str) -> None:
        group, objects = None, []
        for path in sorted((folder / package).glob("*.go")):
            if "generated" in path.name or path.name.endswith("_test.go"):
                continue
            self.files.append(path)
            text = re.sub(r"(?m)^\s*//.*\n", "", path.read_text(encoding="utf-8"))
            imports = {alias or name.rpartition("/")[2]: name
                       for alias, name in IMPORT.findall(text)}
            scope = GoType("", package, imports)
            if found := re.search(r'GroupName\s*= "(.*)"', text):
                group = found[1]
            for name, other in NAMED_TYPE.findall(text):
                self.named[package, name] = scope.with_text(other)
            for name, body in STRUCT.findall(text):
                self.structs[package, name] = fields_in(body, scope)
                if "TypeMeta" in body and "ListMeta" not in body:
                    objects.append(name)
        if group is not None and package != META:
            version = f"{group}/{package.rpartition('/')[2]}".lstrip("/")
            self.kinds |= {f"{version} {name}": (package, name) for name in objects}

    def resolve(self, go_type: GoType, shape: str = "value") -> tuple[str, str, Name] | None:
        """Returns the Shape and Type of schema.h, and the struct. None for an unsupported type."""
        text, name = go_type.text, go_type.name()
        if text in SCALARS:
            return shape, SCALARS[text], name
        if wrapper := re.match(r"\*|\[\]|map\[[^]]*\]", text):
            if shape != "value":
                return (shape, "strings", name) if text == "[]string" else None
            shape = {"*": "pointer", "[]": "list"}.get(wrapper[0], "map")
            return self.resolve(go_type.with_text(text[wrapper.end():]), shape)
        if name in OWN_FORMS:
            return shape, OWN_FORMS[name], name
        if name in self.structs:
            return shape, "message", name
        return self.resolve(self.named[name], shape) if name in self.named else None


def fields_in(body: str, scope: GoType) -> list[GoField]:
    fields = []
    for go_name, go_type, tags in TAGGED_FIELD.findall(body):
        json = re.search(r'json:"([^"]*)"', tags)
        number = re.search(r'protobuf:"\w+,(\d+)', tags)
        if json and number:
            name, *options = json[1].split(",")
            omit = next((each for each in ("zero", "empty") if f"omit{each}" in options), "never")
            fields.append(GoField(int(number[1]), name or go_name, scope.with_text(go_type), omit))
    return sorted(fields, key=lambda each: each.number)


class Table:
    def __init__(self, sources: Sources) -> None:
        self.sources = sources
        self.offsets: dict[str, int] = {}
        self.names_size = 0
        self.ids: dict[Name, int] = {}
        self.messages: list[Name] = []

    def name(self, text: str) -> str:
        if text not in self.offsets:
            self.offsets[text] = self.names_size
            self.names_size += len(text)
        return f"{self.offsets[text]}, {len(text)}"

    def message(self, name: Name) -> int:
        if name not in self.ids:
            self.ids[name] = len(self.messages)
            self.messages.append(name)
        return self.ids[name]

    def row(self, owner: Name, each: GoField) -> str | None:
        resolved = self.sources.resolve(each.type)
        if resolved is None or not (each.name or resolved[1] == "message"):
            print(f"{'.'.join(owner)}: field {each.number} has the unsupported type "
                  f"{each.type.text}, and will be shown by its number", file=sys.stderr)
            return None
        shape, kind, struct = resolved
        return (f"{{{self.name(each.name)}, Type::{kind}, "
                f"Shape::{shape if each.name else 'inlined'}, Omit::{each.omit}, {each.number}, "
                f"{self.message(struct) if kind == 'message' else 0}}}")

    def text(self) -> str:
        self.sources.structs["", "Any"] = [
            GoField(1, "metadata", GoType("ObjectMeta", META), "empty")]
        self.message(("", "Any"))  # schema::kAnyObject
        kinds = [f"{{{self.name(kind)}, {self.message(name)}}}"
                 for kind, name in sorted(self.sources.kinds.items())]
        rows: list[str] = []
        firsts = ["0"]
        for name in self.messages:  # grows with the structs that the fields name
            rows += filter(None, (self.row(name, each) for each in self.sources.structs[name]))
            firsts.append(str(len(rows)))
        names = "\n".join(f'"{name}"' for name in self.offsets)
        return (f"// Written by make_schema.py.\nconstexpr char kNames[] =\n{names};\n"
                + array("Field", "kFields", rows) + array("std::uint16_t", "kFirstFields", firsts)
                + array("Kind", "kKinds", kinds))


def array(element: str, name: str, rows: list[str]) -> str:
    body = "{\n" + ",\n".join(rows) + "\n}" if rows else ""
    return f"constexpr std::array<{element}, {len(rows)}> {name}{{{body}}};\n"


def version_of(folder: Path) -> str:
    """scripts/setup.sh records the version. The modules only say when each type was introduced."""
    record = folder / "versions"
    if record.exists() and (found := re.search(r"api 0\.(\d+)", record.read_text("utf-8"))):
        return f"1.{found[1]}"
    minors = [int(minor) for path in folder.glob("api/*/*/*prerelease-lifecycle.go")
              for minor in INTRODUCED.findall(path.read_text("utf-8"))]
    return f"1.{max(minors)} or later" if minors else ""


def main() -> None:
    table, depfile, *folders = map(Path, sys.argv[1:])
    sources = Sources()
    sources.read_bare_metadata()
    for folder in folders:
        sources.read_package(folder, META)
        for path in sorted(folder.glob("api/*/*/register.go")):
            sources.read_package(folder, path.parent.relative_to(folder).as_posix())
        if "v1 Pod" not in sources.kinds:
            sys.exit(f"{folder}/api does not define a Pod. Name another folder in the option "
                     "kubernetes_schema, or none.")
    version = version_of(folders[0]) if folders else ""
    table.write_text(Table(sources).text() + f'constexpr char kVersion[] = "{version}";\n',
                     encoding="utf-8")
    paths = (str(path).replace(" ", "\\ ") for path in sources.files)
    depfile.write_text(f"{table}: {' '.join(paths)}\n", encoding="utf-8")


if __name__ == "__main__":
    main()
