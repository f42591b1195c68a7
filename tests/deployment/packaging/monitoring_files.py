"""The alerts and the dashboard that we ship."""

import json
from pathlib import Path

import yaml

ROOT = Path(__file__).resolve().parents[3]
FOLDER = ROOT / "scripts/packaging/chart/files"
ALERTS_TEXT = (FOLDER / "alerts.yaml").read_text()
ALERTS = {rule["alert"]: rule
          for group in yaml.safe_load(ALERTS_TEXT)["groups"] for rule in group["rules"]}
# The title of a panel, and one of its queries.
QUERIES = [(panel["title"], target["expr"])
           for panel in json.loads((FOLDER / "dashboard.json").read_text())["panels"]
           for target in panel["targets"]]
