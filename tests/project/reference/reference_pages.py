"""Makes the pages of docs/reference/ from the man pages and the list of metrics."""

import re

from man_to_markdown import code_list, link, prose, sections, table

REWRITE = "scripts/test reference --test-args=--rewrite"
METRICS_INTRODUCTION = """\
`/metrics` serves these families. A family with labels appears once it has a series, so some appear
only in a cluster, with TLS, or after the first such event. `grpc_server_handling_seconds` needs
`--metrics=extensive`. [Monitoring](../monitoring.md) has alerts and a dashboard.

The `etcd_*` metrics have etcd's names, types and labels.
[A few](../api.md#health-version-and-metrics) count differently or stay 0, and so do
[the `go_*` metrics](../monitoring.md#go-metrics)."""
# A metric belongs to the first section whose pattern matches the start of its name.
METRIC_SECTIONS = {
    "Quorate's own metrics": "quorate_(?!backup)",
    "Backups": "quorate_backup",
    "Consensus, requests and health": "etcd_(debugging_)?(server|cluster|auth)",
    "Keys, watches and leases": "etcd_(debugging_)?(mvcc|lease)",
    "The v2 store": "etcd_debugging_store",
    "Disk and snapshots": "etcd_(debugging_)?(disk|snap)",
    "Network and gRPC": "etcd_network|grpc_",
    "Only for etcd's dashboards": "go_|etcd_grpc_proxy",
    "Process": "",
}


def page(title, introduction, parts):
    return "\n\n".join([
        f"# {title}",
        f"<!-- Generated from the programs' help texts. To update it, run: {REWRITE} -->",
        introduction,
        "\n".join("- " + link(heading, heading) for heading in parts),
        *(f"## {heading}\n\n{text}" for heading, text in parts.items())]) + "\n"


def server_page(manual):
    parts = sections(manual)
    groups = re.findall("^### (.*)", parts["Flags"], re.MULTILINE)
    parts["Flags"] = " ·\n".join(link(group, group) for group in groups) + "\n\n" + parts["Flags"]
    guide = "\n\n[Configuration](../configuration.md) explains configuration files and tuning."
    return page("Server reference", parts.pop("Description") + guide, parts)


def utility_section(parts, client_text):
    """Links to quoratectl's command instead of repeating the same text."""
    def shortened(command):
        twin = command[0].replace("etcdutl", "quoratectl").strip()
        if twin + "\n\n#" not in client_text.replace("etcdutl", "quoratectl") + "\n\n#":
            return command[0]
        name = "quoratectl " + command[1]
        return f"### etcdutl {command[1]}\n\nThe same as {link(f'`{name}`', name)}.\n\n"

    commands = (shortened(command).strip() for text in parts.values()
                for command in re.finditer(r"### etcdutl (.*)\n(?s:.*?)(?=### |\Z)", text))
    return "\n\n".join([
        "Through a link named `etcdutl`, `quoratectl` replaces that program. It then works on "
        "files, needs no server, and has only these global flags:",
        parts["Global flags"], *commands])


def commands_page(manual, utility_manual):
    parts = sections(manual)
    del parts["Synopsis"]
    parts["etcdutl"] = utility_section(sections(utility_manual), "\n\n#".join(parts.values()))
    guide = "\n\n[Commands](../commands.md) shows the everyday tasks with their output."
    return page("Command reference", parts.pop("Description") + guide, parts)


def metrics_page(listing):
    rows = {title: [] for title in METRIC_SECTIONS}
    for name, text, kind, labels in re.findall(
            r"# HELP (\w+) (.*)\n# TYPE \w+ (\w+)\n# LABELS(.*)", listing):
        title = next(title for title, start in METRIC_SECTIONS.items() if re.match(start, name))
        rows[title].append((f"`{name}`", kind, code_list(labels.split()), prose(text)))
    return page("Metrics reference", METRICS_INTRODUCTION,
                {title: table(("metric", "type", "labels", "meaning"), rows[title])
                 for title in rows})
