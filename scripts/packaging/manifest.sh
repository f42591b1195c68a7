#!/usr/bin/env bash
# Prints statefulset.yaml as the chart makes it. Needs helm. After a change of the chart:
#   scripts/packaging/manifest.sh >scripts/packaging/statefulset.yaml
set -euo pipefail

echo "# Three members of Quorate in Kubernetes. docs/containers.md explains this file."
echo "# manifest.sh generates it from the chart."
# Installations of earlier releases have these names, and keep all history.
helm template quorate "$(dirname "${BASH_SOURCE[0]}")/chart" --values - <<END |
selectorLabels: {app.kubernetes.io/name: quorate}
clusterDomain: ""
service: {headlessName: quorate-members}
autoCompactionRetention: 0
END
  sed -e 1d -e '/^# Source: /d' -e '/^$/d'
